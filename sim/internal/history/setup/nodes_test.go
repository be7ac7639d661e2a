package setup

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// The scripted operator starts five pods one after the other, each in a zone of its own.
func TestNodesAreAddedUntilAllPodsAreScheduled(t *testing.T) {
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}"
	script := func(s *scene) verdict {
		zones := map[string]bool{"": true}
		for _, o := range s.sample.Accompanying() {
			zones[o.GetLabels()["zone"]] = true
		}
		for i := range 5 {
			rest := "spec: {nodeName: some}"
			if i == len(zones) {
				rest = "spec: {" + apart + `}, status: {conditions: [{type: PodScheduled, status: "False"}]}`
			}
			s.creates = append(s.creates, objects.Parse("", fmt.Appendf(nil, "{apiVersion: v1, kind: Pod, metadata: {name: p%d}, %s}", i, rest))...)
			if i == len(zones) {
				return verdict{problem: "a pod is pending"}
			}
		}
		return verdict{}
	}
	dir := newGearRepository(t, map[string]string{"config/samples/gear.yaml": gear("{teeth: 5}")})
	p := prepareGears(t, dir, 1, false, script)
	if a := p.Attempts[p.gear]; !a.Healthy() || len(p.gear.Guessed()) != 4 {
		t.Errorf("want a healthy Gear with four more nodes, got %+v after\n%s", a.Score, p.out)
	}
	p.says(t, "Node selected-4, because the pods of the Gear must not share a node")
	if again := prepareGears(t, dir, 2, false, script); again.out.String() != p.out.String() {
		t.Errorf("want the same guesses again, got\n%s", again.out)
	}
}
