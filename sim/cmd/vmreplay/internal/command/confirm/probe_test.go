package confirm

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/realrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var panicLine = wire.StackLine{File: "a.go", Line: 7}

// recordedRun returns a run with a report for each word. A word that is not listed here names a step, and each wait takes 3s.
func recordedRun(words string) *realrun.RealResult {
	change := func(o wire.RealObject) wire.RealEvent { return wire.RealEvent{Probe: &wire.RealProbeEvent{Change: &o}} }
	terminating := func(kind, finalizer string) wire.RealEvent {
		return wire.RealEvent{Probe: &wire.RealProbeEvent{Terminating: &wire.RealObject{Kind: kind, Name: "a", Finalizers: []string{finalizer}}}}
	}
	events := map[string]wire.RealEvent{
		"creates":    change(wire.RealObject{Kind: "Secret", Name: "a", Actor: wire.ActorController, Effect: wire.Creates}),
		"changes":    change(wire.RealObject{Kind: "Secret", Name: "a", Actor: wire.ActorController, Effect: wire.Changes}),
		"changesPod": change(wire.RealObject{Kind: "Pod", Name: "a", Actor: wire.ActorController, Effect: wire.Changes}),
		"changesOld": change(wire.RealObject{Kind: "Secret", Name: "a", Actor: wire.ActorController, Effect: wire.Changes, IsOfPredecessor: true}),
		"removesOld": change(wire.RealObject{Kind: "Secret", Name: "a", Actor: wire.ActorController, Effect: wire.Removes, IsOfPredecessor: true}),
		"collected":  change(wire.RealObject{Kind: "Secret", Name: "a", Actor: wire.ProbeProcess, Effect: wire.Removes}),
		"stuck":      terminating("Secret", "example.com/backup"),
		"stuckPod":   terminating("Pod", "example.com/backup"),
		"orphaning":  terminating("Secret", "orphan"),
		"panics":     {Panic: &wire.FailedAssertion{Place: panicLine}},
		"panicsElse": {Panic: &wire.FailedAssertion{Place: wire.StackLine{File: "b.go", Line: 7}}},
		"refused":    {Obstacle: "the server refuses"},
		"again":      {Probe: &wire.RealProbeEvent{Begins: wire.StepEnqueueAgain}},
		"end":        {Probe: &wire.RealProbeEvent{IsOver: true}},
	}
	r := &realrun.RealResult{State: wire.Passed}
	var now time.Duration
	for word := range strings.FieldsSeq(words) {
		if word == "crashes" {
			r.State, r.Crashed, r.Failure = wire.Failed, true, &wire.FailedAssertion{}
			break
		}
		e, isListed := events[word]
		if !isListed {
			e.Probe = &wire.RealProbeEvent{Begins: wire.ProbeStep(word)}
		}
		e.At = now
		r.Reports = append(r.Reports, e)
		if slices.Contains([]string{"settle", "linger", "outlast"}, word) {
			now += 3 * time.Second
		}
	}
	return r
}

func TestProbeVerdicts(t *testing.T) {
	second := func(t *probeTrial) { t.expected.enqueues = 2 }
	crashing := func(t *probeTrial) { t.expected.crashes = true }
	faked := func(t *probeTrial) { t.lacks = []string{"the finding has fakes"} }
	for _, c := range []struct {
		rule     probes.ProbeRule
		run      string
		change   func(*probeTrial)
		want     RealVerdict
		evidence string
	}{
		{probes.LostWakeUp, "linger enqueue changes again end", nil, Confirmed, "changes Secret a only when the probe enqueues every key, after a wait of 3s"},
		{probes.LostWakeUp, "linger changes enqueue changes again end", nil, NotConfirmed, "no lost wake-up shows in the 3s"},
		{probes.LostWakeUp, "linger enqueue changesPod collected again changes end", nil, NotConfirmed, ""},
		{probes.LostWakeUp, "settle enqueue changes again delete linger enqueue again end", second, NotConfirmed, ""},
		{probes.LostWakeUp, "settle enqueue again delete linger enqueue changes again refused end", second, Confirmed, ""},
		{probes.LostWakeUp, "settle enqueue again delete refused end", second, Untried, "the server refuses"},
		{probes.LostWakeUp, "linger enqueue again end", faked, Untried, "the finding has fakes"},
		{probes.LostWakeUp, "", nil, Untried, "the test ends before the probe does"},
		{probes.UnwatchedChild, "collect delete linger enqueue creates again end", nil, Confirmed, "envtest has no garbage collector"},
		{probes.UnwatchedChild, "delete linger enqueue changes again end", nil, NotConfirmed, ""},
		{probes.StuckDeletion, "delete linger outlast stuck end", nil, Confirmed, "with the finalizer example.com/backup, after a wait of 6s"},
		{probes.StuckDeletion, "delete linger outlast stuckPod orphaning end", nil, NotConfirmed, ""},
		{probes.NamesakeWrite, "delete recreate changesOld end", nil, Confirmed, "still belongs to the deleted object"},
		{probes.NamesakeWrite, "delete changesOld recreate changes removesOld end", nil, NotConfirmed, ""},
		{probes.Panic, "delete panics end", nil, Confirmed, "panics at a.go:7"},
		{probes.Panic, "settle panics delete panicsElse end", nil, NotConfirmed, ""},
		{probes.Panic, "delete crashes", crashing, Confirmed, "the test binary crashes"},
		{probes.Panic, "delete crashes", nil, Untried, "before the probe ends"},
		{probes.Panic, "settle crashes", crashing, Untried, "before the probe ends"},
	} {
		trial := &probeTrial{Options: &Options{Notify: func(render.Notice) {}}, expected: realSymptom{rule: c.rule, kind: "Secret", enqueues: 1, line: panicLine}}
		trial.run = func() (*realrun.RealResult, error) { return recordedRun(c.run), nil }
		if c.change != nil {
			c.change(trial)
		}
		var got Confirmation
		if err := got.endWith(trial.decide(&got)); err != nil {
			t.Fatal(err)
		}
		if got.Verdict != c.want || !strings.Contains(strings.Join(got.Evidence, "\n"), c.evidence) {
			t.Errorf("%s in %q: want %q with %q, got %q with %q", c.rule, c.run, c.want, c.evidence, got.Verdict, got.Evidence)
		}
	}
}
