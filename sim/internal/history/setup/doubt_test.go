package setup_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// The parts of the runs below.
const (
	created  = "at 30s | user Site one spec: {size: 1} | operator Service one spec: {port: 1}"
	running  = "kubelet Pod one-0 status: {phase: Running, conditions: [{type: PodScheduled, status: 'True'}]} | sees Pod"
	refused  = "scheduler Pod one-0 status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False'}]} | sees Pod"
	ready    = "operator Site one status: {ready: true}"
	unready  = "operator Site one status: {ready: false}"
	edited   = "at 2m | user Site one spec: {size: 2} | sees Site | enters Reconcile 10"
	deleted  = "at 2m | user deletes Site one | sees Site | enters Reconcile 10"
	syncs    = "enters syncChild 40 | returns syncChild 45"
	resizing = "at 10m | operator StatefulSet one spec: {replicas: 3} | at 12m | operator StatefulSet one spec: {replicas: 1} |" +
		"at 14m | operator StatefulSet one spec: {replicas: 3} | at 18m"
)

// assess returns the reference for a creation that goes on as later says.
func assess(t *testing.T, creation, later string) *doubt.Reference {
	t.Helper()
	run := record(t, created, creation, "at 3m")
	ref := doubt.Assess(setting(), run)
	if ref.MayBeUnsteady(run) {
		ref.Observe(record(t, created, creation, later))
	}
	return ref
}

func join(events ...string) string { return strings.Join(events, "|") }

func TestHealthOfACreation(t *testing.T) {
	const polls = "at 2m | operator Site one status: {polls: 1}"
	for _, test := range []struct{ name, creation, later, problem, tolerated string }{
		{name: "ready without calls", creation: ready},
		{name: "never ready, but steady and without calls", creation: unready},
		{name: "waits for an answer", creation: "GET db |" + unready, problem: "the operator never got an answer from db"},
		{name: "has no status, and calls while it reconciles", creation: "GET db", problem: "the operator never got an answer from db"},
		{name: "ready in spite of a call", creation: "GET db |" + ready, tolerated: "the operator never got an answer from db"},
		{name: "says ready, but fails after each call", creation: ready + "| log main | error", problem: "the operator never got the log of the container main"},
		{name: "ready with a guess", creation: "GET guessed |" + ready},
		{name: "waits in spite of a guess", creation: "GET guessed |" + unready, problem: "the operator waits although vmreplay has guessed an answer from guessed"},
		{name: "calls its pods only before they run", creation: join(refused, "GET one.default.svc", running, ready)},
		{name: "has no place for its pod", creation: join(refused, unready), problem: "the Pod default/one-0 cannot be scheduled"},
		{name: "records each poll", creation: join(ready, polls), later: "at 12m | operator Site one status: {polls: 2} | at 14m | operator Site one status: {polls: 3}"},
		{name: "keeps resizing", creation: join(ready, polls), later: resizing, problem: "the operator keeps changing the StatefulSet default/one"},
		{
			name: "keeps replacing a pod", creation: join(running, ready, polls), problem: "the operator keeps changing the Pod default/one-0",
			later: join("at 12m | operator deletes Pod one-0", running, "at 16m | operator deletes Pod one-0"),
		},
		{
			name: "keeps removing finished work", creation: join(ready, polls),
			later: "at 12m | operator Job one spec: {} | operator deletes Job one | operator Job one spec: {} | operator deletes Job one",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			ref := assess(t, test.creation, test.later)
			if problem := cmp.Or(ref.Obstacle, &doubt.Obstacle{}).Problem; problem != test.problem || ref.Tolerated != test.tolerated {
				t.Errorf("expected the problem %q and the tolerated call %q, found %q and %q", test.problem, test.tolerated, problem, ref.Tolerated)
			}
		})
	}
}

func TestACommandWithoutAnAnswerMakesAFailureOfAHealthySampleDoubtful(t *testing.T) {
	creation := "GET guessed |" + ready
	judge := func(call string) doubt.Doubt {
		f := &doubt.SampleFailure{Run: record(t, created, creation, edited, call), Check: oracle.PathIndependent}
		f.Run.Violations = []run.OracleFailure{{Check: f.Check, Oracle: f.Check, Differences: []state.Difference{wrong("StatefulSet", "spec.template", state.Changed)}}}
		return assess(t, creation, "").Judge(f)
	}
	if d := judge("GET guessed"); d != (doubt.Doubt{}) {
		t.Errorf("expected no doubt for the calls of the creation, found %+v", d)
	}
	if d := judge("POST db"); !strings.Contains(d.Remedy, "vmreplay fake") {
		t.Errorf("expected a doubt that names its remedy, found %+v", d)
	}
}

func wrong(kind, field string, change state.Change) state.Difference {
	return state.Difference{Object: engine.Ref{Kind: kind, Namespace: "default", Name: "one"}, Field: field, Change: change}
}

func TestUndoubtedOrDoubtful(t *testing.T) {
	const (
		noAnswer, noRealAnswer = "an answer from db", "an answer from guessed that is not guessed"
		unsteady, unscheduled  = "a sample that comes to a steady state", "a cluster that can schedule the Pod default/one-0"
		unanswered             = "GET db |" + unready
		guessed                = "GET guessed |" + ready
	)
	port, image := wrong("Service", "spec.port", state.Changed), wrong("StatefulSet", "spec.template", state.Changed)
	for _, test := range []struct {
		name string
		// The reference run is creation followed by later, and the failing run is creation followed by then.
		creation, later, then string
		// check is an oracle if the difference is set. The default is path-independent.
		check      string
		difference state.Difference
		faulted    bool
		heals      consequence.Way
		needs      string
	}{
		{name: "a healthy sample", creation: ready, then: edited, difference: image},

		{name: "the code at fault runs before the call", creation: unanswered, then: join(edited, syncs, "GET db"), difference: port},
		{name: "the code at fault runs after the call", creation: unanswered, then: join(edited, "GET db", syncs), difference: port, needs: noAnswer},
		{name: "the code at fault is never reached", creation: unanswered, then: join(edited, "GET db"), difference: wrong("Secret", "", state.Missing), needs: noAnswer},
		{
			name: "only a reconcile of the old spec runs the code", creation: unanswered, difference: port, needs: noAnswer,
			then: join("at 2m | user Site one spec: {size: 2}", syncs, "enters Reconcile 10 | GET db"),
		},
		{name: "a workload may wait for health", creation: unanswered, then: join(edited, syncs, "GET db"), difference: image, needs: noAnswer},
		{name: "a pod is replaced for lack of an answer", creation: unanswered, then: "at 1m", check: oracle.NoMoreThanNeeded, faulted: true, needs: noAnswer},
		{name: "a denied request", creation: unanswered, check: check.NoForbidden},
		{name: "a panic after a call that fails", creation: unanswered, check: check.NoPanic},
		{name: "a panic after a guessed answer", creation: "GET guessed |" + unready, check: check.NoPanic, needs: noRealAnswer},
		{name: "a leftover", creation: unanswered, then: deleted, check: oracle.CleansUp, difference: wrong("Service", "", state.Extra)},
		{name: "a leftover behind a call", creation: unanswered, then: deleted + "| POST db", check: oracle.CleansUp, difference: wrong("Service", "", state.Extra), needs: noAnswer},

		{name: "a harmless call", creation: "GET db |" + ready, then: join(edited, "GET db", unready), difference: image},
		{name: "a new command without an answer", creation: ready, then: edited + "| POST db", difference: image, needs: noAnswer},
		{name: "the operator is content with a guess", creation: guessed, then: edited + "| GET guessed", difference: image},
		{name: "the operator waits for a guess to change", creation: guessed, then: join(edited, "GET guessed", unready), difference: image, needs: noRealAnswer},
		{name: "only a fault makes the operator wait", creation: guessed, then: unready, check: oracle.SameEnd, faulted: true},
		{name: "no guess obeys a command", creation: guessed, then: join("POST guessed", unready), check: oracle.SameEnd, faulted: true, needs: noRealAnswer},

		{name: "a guess drives a cycle", creation: guessed, later: resizing, check: "flapping-ends", needs: noRealAnswer},
		{name: "a run ends at another point of the cycle", creation: guessed, later: resizing, check: oracle.SameEnd, faulted: true, needs: unsteady},
		{name: "the operator's own cycle", creation: ready + "| at 2m |" + ready, later: resizing, check: "flapping-ends"},
		{name: "a pod without a place is replaced", creation: ready, then: join(edited, refused, "operator deletes Pod one-0", refused), check: "flapping-ends", needs: unscheduled},
		{name: "a pod without a place stays after a correction", creation: ready, then: join(refused, edited), check: oracle.Recovers, difference: wrong("Pod", "", state.Stuck)},

		{name: "a sample that is never ready reaches the code", creation: unready, then: join(edited, syncs), difference: port},
		{name: "a restart applies the edit although the sample is never ready", creation: unready, then: edited + "| returns Reconcile 12", difference: port, heals: consequence.AtRestart},
		{name: "a sample that is never ready holds an edit back", creation: unready, then: edited + "| returns Reconcile 12", difference: port, needs: "a Site that becomes ready"},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := &doubt.SampleFailure{
				Run: record(t, created, test.creation, test.then), Check: cmp.Or(test.check, oracle.PathIndependent), Faulted: test.faulted,
				Mark: cause.Mark{File: file, Function: "syncChild", Line: 50, Act: cause.Leaves}, Healing: consequence.Healing{Way: test.heals},
			}
			if test.difference.Change != "" {
				f.Run.Violations = []run.OracleFailure{{Check: f.Check, Oracle: f.Check, Differences: []state.Difference{test.difference}}}
			}
			if d := assess(t, test.creation, test.later).Judge(f); d.Needs != test.needs || (d.Needs == "") != (d.Remedy == "") {
				t.Errorf("expected the need %q with a remedy, found %+v", test.needs, d)
			}
		})
	}
}

func TestAWrittenStatusMakesALaterPanicDoubtful(t *testing.T) {
	const written, realStatus = "user Cluster one status: {ready: true}", "a status of the Cluster as its own controller writes it"
	for _, test := range []struct{ name, then, check, needs string }{
		{"the history writes the status", join(written, "panics"), check.NoPanic, realStatus},
		{"the panic comes much later", join(written, "at 10m | panics"), check.NoPanic, realStatus},
		{"the panic ends the run", written, check.NoPanic, realStatus},
		{"the panic comes before the status", join("panics | at 2m", written), check.NoPanic, ""},
		{"the history writes the spec", "user Cluster one spec: {size: 1} | panics", check.NoPanic, ""},
		{"the real controller writes the status", "other Cluster one status: {ready: true} | panics", check.NoPanic, ""},
		{"the kind is built in", "user Job one status: {failed: 1}, apiVersion: batch/v1 | panics", check.NoPanic, ""},
		{"a guessed answer is the closer cause", join(written, "POST guessed | panics"), check.NoPanic, "an answer from guessed that is not guessed"},
		{"the failure is no panic", written, oracle.SameEnd, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := &doubt.SampleFailure{Run: record(t, created, ready, "at 1m", test.then), Check: test.check}
			if d := assess(t, ready, "").Judge(f); d.Needs != test.needs || (d.Needs == "") != (d.Remedy == "") {
				t.Errorf("expected the need %q with a remedy, found %+v", test.needs, d)
			}
		})
	}
}

// The recorder attributes every write to line 15.
func TestCodeThatRunsForAnotherObjectProvesNothing(t *testing.T) {
	for written, undoubted := range map[string]bool{"one": true, "other": false} {
		f := &doubt.SampleFailure{
			Run:   record(t, "user Site one spec: {} | GET db | enters Reconcile 10 | enters Reconcile 15 | operator Service "+written+" spec: {} | GET db"),
			Check: oracle.PathIndependent, Mark: cause.Mark{File: file, Function: "Reconcile", Line: 15, Act: cause.Leaves},
		}
		f.Run.Violations = []run.OracleFailure{{Check: f.Check, Oracle: f.Check, Differences: []state.Difference{wrong("Service", "spec.port", state.Changed)}}}
		if d := assess(t, "GET db |"+unready, "").Judge(f); (d == doubt.Doubt{}) != undoubted {
			t.Errorf("after a write of the Service %s, expected undoubted to be %t, found %+v", written, undoubted, d)
		}
	}
}

// Reconcile leaves a Site unready until the operator restarts. A call without an answer can explain that only if Reconcile
// itself makes the call.
func TestOnlyACallOfTheMarkedReconcilerExcusesALostWakeUp(t *testing.T) {
	for _, test := range []struct{ name, caller, needs string }{
		{name: "the marked reconciler calls", caller: "Reconcile", needs: "an answer from db"},
		{name: "another reconciler calls", caller: "ReconcileOther"},
	} {
		t.Run(test.name, func(t *testing.T) {
			result := record(t,
				"user Site one spec: {}",
				"enters Reconcile 10",
				unready,
				"from "+test.caller,
				"operator Cluster one spec: {}", // a write shows that the caller is a reconciler
				"GET db",
				"returns Reconcile 20",
			)
			const name = oracle.RestartChangesNothing
			result.Violations = []run.OracleFailure{{Check: name, Oracle: name, Differences: []state.Difference{wrong("Site", "status.ready", state.Changed)}}}
			earlyReturn := cause.Mark{File: file, Function: "Reconcile", Line: 20, Act: cause.Skips}

			d := assess(t, join("GET db", unready), "").Judge(&doubt.SampleFailure{Run: result, Check: name, Mark: earlyReturn})

			if d.Needs != test.needs {
				t.Errorf("expected the need %q, found %+v", test.needs, d)
			}
		})
	}
}

func TestAFailureBeforeTheFirstCallIsUndoubted(t *testing.T) {
	const creation = "at 1m | sees Pod | GET db |" + unready
	run := record(t, created, creation)
	run.Checks = []check.Result{{Name: oracle.NoMoreThanNeeded, At: run.Trace.Steps[0].At}}
	if d := assess(t, creation, "").Judge(&doubt.SampleFailure{Run: run, Check: oracle.NoMoreThanNeeded}); d.Needs != "" {
		t.Errorf("expected no doubt, found %+v", d)
	}
}

// Each call without an answer fails a reconcile and so lengthens the back-off. That can delay a recovery, but not prevent it.
func TestAMissingAnswerExplainsALateRecovery(t *testing.T) {
	for _, test := range []struct {
		name, then string
		heals      consequence.Way
		needs      string
	}{
		{name: "the state heals late after a call", then: "GET db", heals: consequence.ByItself, needs: "an answer from db"},
		{name: "the state never heals after a call", then: "GET db", heals: consequence.Never},
		{name: "the state heals late without a call", heals: consequence.ByItself},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := &doubt.SampleFailure{Run: record(t, created, test.then), Healing: consequence.Healing{Way: test.heals}}
			if d := doubt.BackOff([]string{"operator"}, f); d.Needs != test.needs {
				t.Errorf("expected the need %q, found %+v", test.needs, d)
			}
		})
	}
}
