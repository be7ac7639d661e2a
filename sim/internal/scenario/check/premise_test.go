package check

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

func TestACheckNamesThePremiseThatARunLacks(t *testing.T) {
	var store statetest.ObjectStore
	by := func(process, verb string, at time.Duration, changes ...engine.Change) engine.Step {
		return engine.Step{Point: engine.Point{Process: process, Verb: verb, Object: "ctl"}, At: at, Changes: changes, Outcome: "200"}
	}
	var (
		created  = by("ctl", "create", s, store.Write(t, "Pod", "a", ""))
		reported = by("ctl", "update", 2*s, store.Write(t, "Pod", "a", `status: {conditions: [{type: Ready, status: "False", message: 'secrets "b" not found'}]}`))
		gone     = by("ctl", "delete", 3*s, store.Delete("Pod", "a"))
		held     = by(engine.User, "delete", 58*s, store.Write(t, "Pod", "b", `metadata: {deletionTimestamp: "2030-01-01T00:00:58Z"}`))
		crashed  = by(engine.User, "crash", 4*s)
		started  = by("ctl", engine.VerbStart, 30*s)
		lease    = func(holder string, at time.Duration) engine.Step {
			return by(holder, "update", at, store.Write(t, "Lease", "lock", "spec: {leaseDurationSeconds: 5, holderIdentity: "+holder+"}"))
		}
		elected, replaced = lease("ctl", s), lease("other", 10*s)
	)
	type steps = []engine.Step
	for _, test := range []struct {
		demand        Demand
		without, with steps
		lacks         string
	}{
		{&DeletionsEnd{Within: 10 * s}, steps{created}, steps{created, gone}, "a deletion"},
		{&DeletionsEnd{Within: 10 * s}, steps{created, gone, held}, steps{created, gone}, "the time to see whether the deletion of Pod default/b completes"},
		{&ComplaintsEnd{Within: 10 * s}, steps{created}, steps{created, reported}, "a condition that reports"},
		{&Recreated{AtMost: 1}, nil, steps{created}, "an object that a process creates"},
		{&Refused{AtMost: 1}, steps{held}, steps{created}, "a write request"},
		{&AtMost{Bounds: []Bound{{Count: 1, Kind: "Pod", By: "ctl"}}}, steps{held}, steps{created}, "an object of kind Pod that ctl creates"},
		{&LeaderStops{Lease: "default/lock"}, steps{elected}, steps{elected, replaced}, "a replica that loses the lease"},
		{&Settles{Within: 10 * s}, steps{crashed}, steps{crashed, started}, "a running ctl after 14s"},
		{&LoopsEnd{Within: 10 * s}, steps{crashed}, nil, "a running ctl"},
		{&GrowthEnds{Within: 10 * s}, steps{crashed}, nil, "a running ctl"},
		{&FlappingEnds{Within: 10 * s}, steps{crashed}, nil, "a running ctl"},
		{&Quiet{Process: "ctl", From: syntax.Instant{Offset: 10 * s}}, steps{crashed}, steps{created}, "a running ctl after 10s"},
		{&Rate{Process: "ctl", Verb: "delete", Per: s}, steps{by(engine.User, "crash", 0)}, steps{crashed}, "a running ctl"},
	} {
		resultOf := func(all steps) Result {
			spec, err := Compile([]Check{{Name: "c", Demand: test.demand}}, map[string][]string{"default/lock": {"ctl", "other"}}, testEnv(t))
			if err != nil {
				t.Fatal(err)
			}
			m := spec.Monitor("none", objects{})
			m.Controllers([]string{"ctl"})
			return m.Finish(&engine.Trace{Steps: all, End: time.Minute})[0]
		}
		if got := resultOf(test.without); !got.OK || !strings.HasPrefix(got.Lacks, test.lacks) {
			t.Errorf("%T: want a pass that lacks %q, got %+v", test.demand, test.lacks, got)
		}
		if got := resultOf(test.with); !got.OK || got.Lacks != "" {
			t.Errorf("%T: want a pass that lacks nothing, got %+v", test.demand, got)
		}
	}
}

func TestBackOffNeedsAFailedReconcileOfAController(t *testing.T) {
	for _, test := range []struct {
		process, op, outcome string
		isTested             bool
	}{
		{"ctl", protocol.QueueForget, "200", false},
		{"ctl", protocol.QueueForget, "409 Conflict", true},
		{"ctl", protocol.QueueRateLimited, "200", true},
		{"job-controller", protocol.QueueRateLimited, "409 Conflict", false},
	} {
		r := newRun(t, Check{Name: "c", Demand: &RetriesBackOff{}})
		r.monitor.Controllers([]string{"ctl"})
		r.trace.Steps = []engine.Step{{Point: engine.Point{Process: test.process, Verb: "update"}, Outcome: test.outcome}}
		for i, op := range []string{protocol.QueueGet, test.op, protocol.QueueDone} {
			r.trace.Notes = append(r.trace.Notes, engine.Note{Process: test.process, Source: "pods", Key: "a", Op: op, After: min(i, 1)})
		}
		if got := r.finish(s)[0]; !got.OK || (got.Lacks == "") != test.isTested {
			t.Errorf("%+v: got %+v", test, got)
		}
	}
}
