package setup

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

func TestPodsFinishOnlyIfTheOperatorWaitsForThat(t *testing.T) {
	for _, waits := range []bool{true, false} {
		script := func(s *scene) verdict {
			s.creates = objects.Parse("", []byte("{apiVersion: v1, kind: Pod, metadata: {name: check}, spec: {restartPolicy: Never}}"))
			if waits && s.sample.PodsFinish {
				return verdict{}
			}
			return verdict{problem: "the check has no result"}
		}
		dir := newGearRepository(t, map[string]string{"config/samples/gear.yaml": gear("{teeth: 5}")})
		p := prepareGears(t, dir, 1, true, script)
		if p.gear.PodsFinish != waits {
			t.Errorf("want PodsFinish to be %t, after\n%s", waits, p.out)
		}
		if !waits {
			continue
		}
		if err := p.Store(true); err != nil {
			t.Fatal(err)
		}
		again := prepareGears(t, dir, 1, false, script)
		again.says(t, "without a new search", "pods that succeed after a second")
		if !again.gear.PodsFinish || again.probes >= p.probes {
			t.Errorf("want the stored choice in fewer than %d probes, got %d", p.probes, again.probes)
		}
	}
}
