package diagnose

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Writes during startup and Lease renewals do not count as acting on a sample.
func TestActs(t *testing.T) {
	house := &discover.Sample{RepositoryObject: objects.Parse("", []byte("{apiVersion: a/v1, kind: House}"))[0]}
	write := func(process, kind string) engine.Step {
		return engine.Step{Point: engine.Point{Process: process, Kind: kind}, Changes: []engine.Change{{Ref: engine.Ref{Kind: kind, Name: "a"}, After: revision{}}}}
	}
	starts, built := write(discover.ProgramName, "Secret"), write(engine.User, "House")
	for _, test := range []struct {
		steps []engine.Step
		acts  bool
	}{
		{[]engine.Step{starts, built, write(discover.ProgramName, "Lease")}, false},
		{[]engine.Step{starts, built, write("kubelet", "Pod")}, false},
		{[]engine.Step{starts, built, write(discover.ProgramName, "House")}, true},
	} {
		if got := Acts(house, &engine.Trace{Steps: test.steps}); got != test.acts {
			t.Errorf("%v: want %v, got %v", test.steps, test.acts, got)
		}
	}
}

// If only a secondary process of the operator watches a sample's kind, Sample.Handler is set to
// that process.
func TestFindHandler(t *testing.T) {
	o := discover.Operator{Companions: []discover.Companion{{Name: "hooks"}, {Name: "painter"}}}
	sends := func(process, verb string) *engine.Trace {
		return &engine.Trace{Steps: []engine.Step{{Point: engine.Point{Process: process, Verb: verb, Kind: "House.a"}}}}
	}
	for _, c := range []struct {
		run   *engine.Trace
		found bool
		by    string
	}{
		{sends(discover.ProgramName, "list"), true, discover.ProgramName}, {sends("painter", "watch"), true, "painter"},
		{sends("hooks", "get"), false, discover.ProgramName}, {sends("kubelet", "watch"), false, discover.ProgramName},
	} {
		s := &discover.Sample{RepositoryObject: objects.Parse("", []byte("{apiVersion: a/v1, kind: House}"))[0]}
		if got := FindHandler(&o, s, c.run); got != c.found || s.Process() != c.by {
			t.Errorf("%+v: want %v and %s, got %v and %s", c.run.Steps[0].Point, c.found, c.by, got, s.Process())
		}
	}
}

// DeletedByOperator looks only at the last change to the sample.
func TestDeletedByOperator(t *testing.T) {
	ref := engine.Ref{Kind: "Gear", Name: "one"}
	step := func(process string, there bool) engine.Step {
		change := engine.Change{Ref: ref}
		if there {
			change.After = revision{}
		}
		return engine.Step{Point: engine.Point{Process: process}, Changes: []engine.Change{change}}
	}
	s := gear("")
	made, deleted, removed := step("user", true), step(discover.ProgramName, false), step("user", false)
	for i, c := range []struct {
		steps []engine.Step
		want  bool
	}{{[]engine.Step{made, deleted}, true}, {[]engine.Step{made, deleted, made}, false}, {[]engine.Step{made, removed}, false}, {nil, false}} {
		if got := DeletedByOperator(s, &engine.Trace{Steps: c.steps}); got != c.want {
			t.Errorf("%d: want %v, got %v", i, c.want, got)
		}
	}
}

// Repeated no-op updates are reported, unless a later update changes the object.
func TestNoOpUpdates(t *testing.T) {
	var run engine.Trace
	update := func(process, kind, detail string, changes []engine.Change) {
		run.Steps = append(run.Steps, engine.Step{Point: engine.Point{Process: process, Verb: "update", Kind: kind, Object: "a/b", Detail: detail}, Outcome: "200", Changes: changes})
	}
	for range 5 {
		update(discover.ProgramName, "Service", "", nil)
		update(discover.ProgramName, "Secret", "", nil)
		update(discover.ProgramName, "Widget", "status", nil)
		update("other", "Job", "", nil)
	}
	update(discover.ProgramName, "Secret", "", make([]engine.Change, 1))
	update(discover.ProgramName, "Deployment", "", nil)
	if got := NoOpUpdates(discover.ProgramName, &run); !slices.Equal(got, []string{"Service"}) {
		t.Errorf("want only the Service, got %q", got)
	}
}
