package diagnose

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCrowding(t *testing.T) {
	const (
		apart   = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}"
		refused = `, status: {conditions: [{type: PodScheduled, status: "False"}]}`
	)
	run := afterCreation(
		"kind: Pod, metadata: {name: a}, spec: {"+apart+"}"+refused,
		"kind: Pod, metadata: {name: a}, spec: {nodeName: one, "+apart+"}",
		"kind: Pod, metadata: {name: b}, spec: {nodeSelector: {disk: ssd}, "+apart+"}"+refused,
		"kind: Pod, metadata: {name: c}, spec: {topologySpreadConstraints: [{topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]}"+refused,
		"kind: Pod, metadata: {name: lenient}, spec: {topologySpreadConstraints: [{topologyKey: row, whenUnsatisfiable: ScheduleAnyway}]}"+refused,
		"kind: Pod, metadata: {name: large}, spec: {containers: [{resources: {requests: {cpu: 10}}}]}"+refused,
		"kind: Pod, metadata: {name: new}, spec: {"+apart+"}",
	)
	want := Crowding{Waiting: 3, Placed: 1, TopologyKeys: []string{"rack", "zone"}, NodeSelector: map[string]string{"disk": "ssd"}}
	if diff := cmp.Diff(want, CrowdingOf(run)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
