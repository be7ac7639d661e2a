package probes

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A fix is the replay of a saved probe after an edit. The rules of a search are silent about all of them.
type fix struct {
	name     string
	isRight  bool
	replayed func(r *record)
}

func checkFixes(t *testing.T, saved Symptom, fixes []fix) {
	t.Helper()
	for _, f := range fixes {
		r := newRecord()
		r.Probe.HasBegun = true
		r.write(site, fields{})
		f.replayed(r)
		if found := Judge(&r.SuiteResult); len(found) > 0 {
			t.Errorf("%s: expected a search to excuse the run, found %v", f.name, found)
		}
		v := saved.In(&r.SuiteResult, r.test.Name)
		if (v == nil) != f.isRight {
			t.Errorf("%s: expected the replay to pass: %v, found %+v", f.name, f.isRight, v)
		}
		if v != nil && len(v.Lines) == 0 {
			t.Errorf("%s: expected a line, found none", f.name)
		}
	}
}

func TestASavedStuckDeletionNeedsItsObjectGone(t *testing.T) {
	deleted := func(ref engine.Ref, cleanUp func(r *record)) func(*record) {
		return func(r *record) {
			r.write(secret, fields{})
			r.reconcile(r.writes(ref, fields{"finalizers": []any{"example.com/backup"}}))
			r.deleteTarget(secret)
			r.step(wire.StepDeleteRest, engine.Ref{}, r.writes(ref, fields{"deletionTimestamp": "now"}))
			r.check(nil, nil)
			r.reconcile(func() { cleanUp(r) })
			r.step(wire.StepOutlast, engine.Ref{})
		}
	}
	checkFixes(t, Symptom{Rule: StuckDeletion, Kind: site.Kind}, []fix{
		{"removes the finalizer", true, deleted(site, func(r *record) { r.write(site, nil) })},
		{"only another kind is held", true, deleted(config, func(r *record) { r.read(config) })},
		{"lists in place of a get", false, deleted(site, func(r *record) { r.read(engine.Ref{Kind: secret.Kind}) })},
		{"reads a fallback that is missing too", false, deleted(site, func(r *record) { r.read(engine.Ref{Kind: secret.Kind, Name: "spare"}) })},
		{"ignores the error and keeps the finalizer", false, deleted(site, func(*record) {})},
	})
}

func TestASavedChildMustComeBack(t *testing.T) {
	deleted := func(then func(r *record)) func(*record) {
		return func(r *record) {
			r.reconcile(r.writes(secret, fields{}))
			r.deleteTarget(secret)
			then(r)
		}
	}
	checkFixes(t, Symptom{Rule: UnwatchedChild, Kind: secret.Kind}, []fix{
		{"watches the child", true, deleted(func(r *record) {
			r.reconcile(r.writes(secret, fields{}))
			r.check(nil, nil)
		})},
		{"polls", true, deleted(func(r *record) {
			r.reconcile(func() { r.queue(protocol.QueueAddAfter, time.Hour) })
			r.check(all(r.writes(secret, fields{})), nil)
		})},
		{"polls, but creates the child only once", false, deleted(func(r *record) {
			r.reconcile(func() { r.queue(protocol.QueueAddAfter, time.Hour) })
			r.check(nil, nil)
		})},
		{"watches no Secret at all", false, deleted(func(r *record) { r.check(all(r.writes(secret, fields{})), nil) })},
	})
}

func TestASavedWakeUpMustNotNeedTheEnqueue(t *testing.T) {
	changed := func(late engine.Ref) func(*record) {
		return func(r *record) {
			r.reconcile(r.writes(service, fields{}))
			r.check(all(r.writes(late, fields{"status": "dark"})), nil)
		}
	}
	checkFixes(t, Symptom{Rule: LostWakeUp, Kind: site.Kind}, []fix{
		{"only another kind is late", true, changed(service)},
		{"reads the change in a way that no run records", false, changed(site)},
	})
}

func TestASavedPanicAllowsNoPanicAndNoExit(t *testing.T) {
	deleted := func(then func(r *record)) func(*record) {
		return func(r *record) {
			r.write(secret, fields{})
			r.deleteTarget(secret)
			then(r)
		}
	}
	checkFixes(t, Symptom{Rule: Panic}, []fix{
		{"adds a branch", true, deleted(func(r *record) { r.check(nil, nil) })},
		{"panics in a library", false, deleted(func(r *record) { r.Probe.Panics = []suite.ProbePanic{{At: r.tick(), Value: "nil"}} })},
		{"calls log.Fatal", false, deleted(func(r *record) { r.Ending = suite.Exited })},
	})
}

func TestItemsThatSwapValuesAreAChange(t *testing.T) {
	member := func(name, role string) any { return map[string]any{"name": name, "role": role} }
	r := newRecord()
	r.write(site, fields{"members": []any{member("a", "primary"), member("b", "replica")}})
	r.write(site, fields{"members": []any{member("b", "replica"), member("a", "primary")}})
	r.write(site, fields{"members": []any{member("b", "primary"), member("a", "replica")}})
	if reordered, swapped := changedFields(r.Probe.Writes[1]), changedFields(r.Probe.Writes[2]); reordered != nil || len(swapped) != 2 {
		t.Errorf("expected no change and then two, found %v and %v", reordered, swapped)
	}
}
