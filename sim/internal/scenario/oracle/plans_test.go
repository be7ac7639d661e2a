package oracle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// wantPlanned fails the test unless a plan queues or tries just the given histories when the worlds join the corpus.
func wantPlanned(t *testing.T, plan func(*Pass), s *action.Subject, worlds []*InputWorld, want ...action.History) {
	t.Helper()
	var got []action.History
	try := func(h action.History) TryResult { got = append(got, h); return TryResult{} }
	plan(&Pass{
		Subject: s,
		Queue:   func(_ action.Priority, h action.History) { try(h) },
		Spawn:   func(_ action.Priority, task func(*PlanTask)) { task(&PlanTask{Try: try}) },
		OnWorld: func(watch func(*InputWorld)) {
			for _, w := range worlds {
				watch(w)
			}
		},
	})
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// siteWith returns the subject whose sample is the Site s.
func siteWith(t *testing.T, spec string) *action.Subject {
	return &action.Subject{Target: action.Target{Manifest: statetest.Decode(t, "kind: Site, metadata: {name: s}, spec: {"+spec+"}")}}
}

func endOf(t *testing.T, writes string) state.Snapshot {
	return state.NewLedger(statetest.Trace(t, writes), []string{"op"}).End()
}

// A lasting object may report Failed until the user deletes its failed Job, and rightly tries again then.
func TestOnlyAKindThatCanSucceedFailsForGood(t *testing.T) {
	job := action.Input{Manifest: statetest.Decode(t, "kind: Job, metadata: {name: j}"), IsChild: true}
	world := func(phase, condition string) *InputWorld {
		return &InputWorld{
			History: action.Sequence(action.SetStatus{Input: job, Status: action.InputStatus{Name: condition}}), Inputs: []action.Input{job},
			End: endOf(t, "user Site s | op Site s status: {phase: "+phase+"} | op Job j status: {conditions: [{type: "+condition+", status: 'True'}]}"),
		}
	}
	failed, succeeded, deletion := world("Failed", "Failed"), world("Succeeded", "Complete"), action.DeleteInput{Input: job}
	s := siteWith(t, "")
	wantPlanned(t, planFinishedWork, s, []*InputWorld{failed, world("Ready", "Complete"), world("Succeeded", "Suspended")})
	wantPlanned(t, planFinishedWork, s, []*InputWorld{failed, succeeded}, failed.Then(deletion), succeeded.Then(deletion))
	wantPlanned(t, planFinishedWork, s, []*InputWorld{succeeded, failed}, succeeded.Then(deletion), failed.Then(deletion))
}

func TestOnlyANumberBesideAScheduleIsShortened(t *testing.T) {
	field := func(value any, path ...string) delta.FieldChanges {
		return delta.FieldChanges{Path: delta.PathOf(path...), Values: []delta.FieldChange{{Value: value}}}
	}
	deadline, immutable := field(int64(200), "spec", "deadline"), field(int64(2), "spec", "shards")
	immutable.Immutable = true
	scheduled, plain := siteWith(t, "schedule: '* * * * *'"), siteWith(t, "")
	scheduled.Fields = []delta.FieldChanges{field(true, "spec", "suspend"), field(int64(2), "spec", "job", "parallelism"), immutable, deadline}
	plain.Fields = scheduled.Fields
	wantPlanned(t, planTicks, scheduled, nil, action.Sequence(action.Edit{Changes: []delta.FieldChange{{Path: deadline.Path, Value: int64(shortDeadline)}}}))
	wantPlanned(t, planTicks, plain, nil)
}

func TestOnlyACustomInputOfSomeoneElseIsFilled(t *testing.T) {
	profile := statetest.Decode(t, "apiVersion: example.com/v1, kind: Profile, metadata: {name: p}")
	changes := []delta.FieldChange{{Path: delta.PathOf("spec", "image"), Value: "nginx"}, {Path: delta.PathOf("spec", "zone"), Value: "north"}}
	w := &InputWorld{
		Inputs: []action.Input{
			{Manifest: statetest.Decode(t, "apiVersion: v1, kind: Secret")},
			{Manifest: statetest.Decode(t, "apiVersion: example.com/v1, kind: Worker"), IsChild: true},
			{Manifest: profile},
		},
		Generated: func(action.Input) []delta.FieldChange { return changes },
	}
	wantPlanned(t, planReferencedValues, siteWith(t, ""), []*InputWorld{w, w}, w.With(action.SuppliedObject{Manifest: profile, Changes: changes, State: action.Changed}))
}

func TestOtherOwnersGetAFinalizerAndAChildOfEachKind(t *testing.T) {
	child := func(kind, name, metadata string) action.Input {
		return action.Input{Manifest: statetest.Decode(t, "kind: "+kind+", metadata: {name: "+name+", "+metadata+"}"), IsChild: true}
	}
	const controlled = "ownerReferences: [{kind: Site, name: s, controller: true}]"
	service := child("Service", "a", controlled)
	w := &InputWorld{
		End: endOf(t, "user Site s"),
		Inputs: []action.Input{
			child("ClusterRole", "shared", ""), child("ConfigMap", "a-x7k2p", "generateName: a-, "+controlled), service, child("Service", "b", controlled),
		},
	}
	wantPlanned(t, planOtherOwners, siteWith(t, ""), []*InputWorld{w}, w.With(action.Occupy(service.Manifest)))
	finalized := &InputWorld{End: endOf(t, "user Site s | op Site s metadata: {finalizers: [example.com/site]}")}
	wantPlanned(t, planOtherOwners, siteWith(t, ""), []*InputWorld{finalized}, action.Sequence(action.DeleteHeld{Forever: true}))
}
