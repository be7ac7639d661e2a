package diagnose

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/engine"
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

func TestBlockingKindsGetValidCRDs(t *testing.T) {
	note := func(process, level, kind string) engine.Note {
		return engine.Note{Process: process, Op: level, Text: `no matches for kind "` + kind + `" in version "wheels.example/v1beta1"`}
	}
	run := &engine.Trace{Notes: []engine.Note{
		note(discover.ProgramName, "info", "Spoke"), note(discover.ProgramName, "error", "Rim"), note(discover.ProgramName, "error", "Rim"), note("other", "error", "Hub"),
	}}
	kinds := BlockingKinds(gear(""), run)
	if diff := cmp.Diff([]apischema.GroupVersionKind{{Group: "wheels.example", Version: "v1beta1", Kind: "Rim"}}, kinds); diff != "" {
		t.Fatalf("(-want +got)\n%s", diff)
	}
	added := new(discover.Operator).AddCRDs([]map[string]any{discover.SchemalessCRD(kinds[0])})
	if diff := cmp.Diff([]string{"rims.wheels.example"}, added); diff != "" {
		t.Errorf("the CRDs that the API server accepts (-want +got)\n%s", diff)
	}

	ready := revision{content: gear("status: {conditions: [{type: Ready, status: 'True'}]}").Object.Object}
	run.Steps = []engine.Step{{Point: engine.Point{Process: discover.ProgramName}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Gear", Namespace: "default", Name: "one"}, After: ready}}}}
	if kinds := BlockingKinds(gear(""), run); kinds != nil {
		t.Errorf("got %v, want no kind if the sample is ready without them", kinds)
	}
}
