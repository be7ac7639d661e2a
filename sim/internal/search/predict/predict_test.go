package predict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A script builds a run in which the process "ctl" is under test, and the check reads all objects of the kind Vpc.
type script struct {
	engine.Trace
	counts map[engine.Point]int
}

// step adds a step such as "ctl patch Vpc" on the object "a". A write changes that object, and an event's detail is MODIFIED.
func (r *script) step(milliseconds int, text, worker string, callers ...string) {
	words, at := strings.Fields(text), time.Duration(milliseconds)*time.Millisecond
	s := engine.Step{Point: engine.Point{Process: words[0], Verb: words[1], Kind: words[2], Object: "a"}, At: at, Raised: at - tick, Worker: worker}
	if s.Point.Verb == engine.VerbDeliver {
		s.Point.Detail = engine.Modified
	} else if engine.IsWrite(s.Point.Verb) {
		s.Changes = []engine.Change{{Ref: objectOf(&s)}}
	}
	if r.counts == nil {
		r.counts = map[engine.Point]int{}
	}
	r.counts[s.Point]++
	s.Point.N = r.counts[s.Point]
	s.Exchange = &engine.Exchange{Callers: callers}
	r.Steps = append(r.Steps, s)
}

// wakes lets the last step start a reconcile of a worker.
func (r *script) wakes(worker string) {
	add := engine.Note{Process: "ctl", Source: worker, Op: protocol.QueueAdd, Key: "a", After: len(r.Steps)}
	get := add
	get.Op = protocol.QueueGet
	get.Worker = worker
	r.Notes = append(r.Notes, add, get)
}

func (r *script) reference() *FaultFreeRun {
	return &FaultFreeRun{Trace: &r.Trace, MayFault: func(*engine.Step) bool { return true }, IsChecked: func(ref engine.Ref) bool { return ref.Kind == "Vpc" }}
}

func expectSchedules(t *testing.T, schedules []fault.Schedule, want ...string) {
	t.Helper()
	var got []string
	for _, s := range schedules {
		var texts []string
		for _, f := range s {
			effect := f.Delay.String()
			if f.Effect != nil {
				effect = "fails"
			}
			texts = append(texts, f.Point+" "+effect)
		}
		got = append(got, strings.Join(texts, "; "))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// deletedThenEdited is a run in which the deletion of a Subnet leads to a write of the Vpc that the user edits a second later.
func deletedThenEdited() *script {
	r := new(script)
	r.step(30000, "user delete Subnet", "")
	r.step(30002, "ctl deliver Subnet", "")
	r.wakes("status")
	r.step(30005, "ctl patch Vpc", "status", "status.go:1")
	r.step(30007, "ctl deliver Vpc", "")
	r.step(31000, "user patch Vpc", "")
	r.step(31002, "ctl deliver Vpc", "")
	r.wakes("spec")
	r.step(31003, "ctl patch Vpc", "spec", "spec.go:1")
	return r
}

func TestAnActionMovesNextToTheWriteThatItRacesWith(t *testing.T) {
	expectSchedules(t, best(deletedThenEdited().reference().movedActions()),
		"user: delete Subnet a #1 999ms; ctl: deliver Vpc a MODIFIED #1 1s",
		"user: delete Subnet a #1 994ms; ctl: patch Vpc a #1 fails",
		"user: delete Subnet a #1 994ms")
}

func TestAnActionPassesNoThirdOne(t *testing.T) {
	for _, kind := range []string{"Subnet", "Node"} {
		r := deletedThenEdited()
		r.Steps = slices.Insert(r.Steps, 4, engine.Step{Point: engine.Point{Process: engine.User, Verb: "apply", Kind: kind, Object: "a", N: 1}, At: 30500 * time.Millisecond})
		expectSchedules(t, best(r.reference().movedActions()))
	}
}

// Only a reconcile that the event does not start can read the cache without it.
func TestAnEventIsHeldPastAnotherReconcile(t *testing.T) {
	expectSchedules(t, best(deletedThenEdited().reference().staleReads()), "ctl: deliver Vpc a MODIFIED #1 2s", "ctl: deliver Subnet a MODIFIED #1 3s")
}

func TestADeletionMeetsARestartAndALateCreate(t *testing.T) {
	r := new(script)
	r.step(1000, "user apply Vpc", "")
	r.step(1010, "ctl create Secret", "add", "add.go:1")
	r.step(60000, "user patch Vpc", "")
	r.step(60010, "ctl create Pod", "add", "add.go:2")
	r.step(60020, "ctl patch Vpc", "add", "add.go:3")
	r.step(70000, "user delete Vpc", "")
	r.step(70002, "ctl deliver Vpc", "")
	r.step(70005, "ctl delete Pod", "remove", "remove.go:1")
	schedules := best(r.reference().disturbedDeletions())
	expectSchedules(t, schedules, "ctl: delete Pod a #1 fails", "ctl: create Pod a #1 11s")
	if crash, _ := schedules[0][0].Effect.(fault.Crash); crash.When != fault.Before {
		t.Errorf("expected a crash before the clean-up, found %v", schedules[0][0].Effect)
	}
}

func TestEachPlaceFailsOnceAtItsLastRequest(t *testing.T) {
	r := new(script)
	r.step(1, "ctl get Pod", "pods", "one.go:1")
	r.step(2, "ctl get Pod", "pods", "other.go:1")
	r.step(3, "ctl patch Vpc", "vpcs", "vpc.go:1")
	r.step(4, "ctl get Secret", "vpcs", "vpc.go:2")
	r.step(5, "ctl get Pod", "pods", "one.go:1")
	r.step(6, "ctl patch Pod", "pods", "one.go:2")
	reads, writes := r.reference().failedRequests()
	expectSchedules(t, best(reads), "ctl: get Secret a #1 fails", "ctl: get Pod a #3 fails", "ctl: get Pod a #2 fails")
	expectSchedules(t, best(writes), "ctl: patch Vpc a #1 fails")
}

func TestACallWithoutHTTPFailsByAReset(t *testing.T) {
	call := &engine.Step{Point: engine.Point{Process: "ctl", Verb: engine.VerbCall, Kind: "ovsdb", Detail: "transact", N: 1}, At: tick}
	if got := failing(call).Effect; got != fault.Reset(true) {
		t.Errorf("expected a reset, found %v", got)
	}
	if call.Raised = call.At; canFail(call) {
		t.Error("expected that a call which takes no time cannot fail")
	}
}

func TestOnlyAllowedStepsGetFaults(t *testing.T) {
	r := deletedThenEdited().reference()
	r.MayFault = func(s *engine.Step) bool { return s.At > 31*time.Second }
	expectSchedules(t, r.Schedules(), "ctl: patch Vpc a #2 fails", "ctl: patch Vpc a #2 fails") // an error, and a crash after the deletion
}
