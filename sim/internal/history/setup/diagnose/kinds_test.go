package diagnose

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// A cache sync timeout names no API group, so the missing kind is attributed to the groups for
// which the operator sent discovery requests. Other errors name their group.
func TestMissingKinds(t *testing.T) {
	step := func(process, path string) engine.Step {
		return engine.Step{Point: engine.Point{Process: process, Verb: "get", Kind: path}}
	}
	run := &engine.Trace{
		Steps: []engine.Step{step(discover.ProgramName, "/apis"), step(discover.ProgramName, "/apis/gears.example/v1"), step("other", "/apis/brakes.example/v1"), step(discover.ProgramName, "/apis/gears.example/v1")},
		Notes: []engine.Note{
			{Process: discover.ProgramName, Text: "failed to wait for mill caches to sync kind source: *v1.Mill: timed out waiting for cache to be synced"},
			{Process: discover.ProgramName, Text: `cannot turn it: no matches for kind "Axis" in version "wheels.example/v1beta1"`},
			{Process: discover.ProgramName, Text: `unable to create controller: unable to retrieve the complete list of server APIs: bolts.example/v1: no matches for bolts.example/v1, Resource=`},
			{Process: discover.ProgramName, Text: `"unable to create controller" err="no matches for kind \"Nut\" in version \"bolts.example/v1\""`},
			{Process: "other", Text: "failed to wait for gear caches to sync kind source: *v1.Gear: timed out"},
		},
	}
	if diff := cmp.Diff([]apischema.GroupResource{{Group: "gears.example", Resource: "mills"}, {Group: "wheels.example", Resource: "axises"}, {Group: "bolts.example"}, {Group: "bolts.example", Resource: "nuts"}}, MissingKinds(run)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if MissingKinds(nil) != nil {
		t.Error("want no result without a trace")
	}
}
