package probes

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A judged is a run that begins with the creation of site. want is the start of its only violation, or empty.
type judged struct {
	name string
	run  func(r *record)
	want string
}

func checkJudgements(t *testing.T, cases []judged) {
	t.Helper()
	for _, c := range cases {
		r := newRecord()
		r.write(site, fields{})
		c.run(r)
		violations := Judge(&r.SuiteResult)
		var got []string
		for _, v := range violations {
			got = append(got, fmt.Sprintf("%s at %s: %s; %s", v.Rule, v.Lines[0], v.Title, v.Fix))
		}
		isAsWanted := len(got) == 1 && c.want != "" && strings.HasPrefix(got[0], c.want)
		if !isAsWanted && (got != nil || c.want != "") {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
		if again := Judge(&r.SuiteResult); !reflect.DeepEqual(again, violations) {
			t.Errorf("%s: two judgements differ: %v and %v", c.name, violations, again)
		}
	}
}

func TestUnwatchedChild(t *testing.T) {
	checkJudgements(t, []judged{
		{"the child returns only after the enqueue", func(r *record) {
			r.reconcile(r.writes(service, r.ownedBy(site)))
			r.deleteTarget(service)
			r.check(all(r.writes(service, r.ownedBy(site))), nil)
		}, `unwatched child at site.go:20: a deleted Service does not come back; no event of a Service has enqueued a key of the controller "sites"`},
		{"the controller does not watch Secrets", func(r *record) {
			r.reconcile(r.writes(secret, fields{}))
			r.deleteTarget(secret)
			r.check(all(r.reads(secret), r.writes(secret, fields{})), nil)
		}, ""},
		{"the watch of Secrets drops a deletion", func(r *record) {
			r.reconcile(r.writes(secret, fields{}))
			r.wake(secret)
			r.deleteTarget(secret)
			r.check(all(r.writes(secret, fields{})), nil)
		}, "unwatched child at site.go:20: a deleted Secret does not come back; other events of a Secret have enqueued keys"},
		{"a watch restores the child", func(r *record) {
			r.reconcile(r.writes(service, fields{}))
			r.deleteTarget(service)
			r.reconcile(r.writes(service, fields{}))
			r.check(nil, nil)
		}, ""},
		{"a requeue is pending", func(r *record) {
			r.reconcile(r.writes(service, fields{}), func() { r.queue(protocol.QueueAddAfter, time.Hour) })
			r.deleteTarget(service)
			r.check(all(r.writes(service, fields{})), nil)
		}, ""},
		{"the queue has dropped the later of two requeues", func(r *record) {
			r.reconcile(r.writes(service, fields{}), func() { r.queue(protocol.QueueAddAfter, time.Minute) })
			r.reconcile(func() { r.queue(protocol.QueueAddAfter, time.Hour) })
			r.now += time.Minute
			r.reconcile()
			r.deleteTarget(service)
			r.check(all(r.writes(service, fields{})), nil)
		}, "unwatched child at site.go:20"},
		{"every reconcile creates an object", func(r *record) {
			r.reconcile(r.writes(service, fields{}))
			r.deleteTarget(service)
			r.check(all(r.writes(service, fields{})), all(r.writes(engine.Ref{Kind: "Service", Name: "another"}, fields{})))
		}, ""},
		{"the controller is a fake of the test", func(r *record) {
			r.file = "fake_test.go"
			r.reconcile(r.writes(service, fields{}))
			r.deleteTarget(service)
			r.check(all(r.writes(service, fields{})), nil)
		}, ""},
	})
}

func TestLostWakeUp(t *testing.T) {
	// missed changes config after a reconcile. The enqueue then changes the status of site.
	missed := func(before, after any) func(*record) {
		return func(r *record) {
			r.write(config, fields{})
			r.reconcile(r.reads(config), r.writes(site, fields{"status": before}))
			r.write(config, fields{"data": "dark"})
			r.check(all(r.reads(config), r.writes(site, fields{"status": after})), nil)
		}
	}
	ready := func(status, reason string) map[string]any {
		return map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": status, "reason": reason, "message": reason}}}
	}
	// edited changes site itself after a reconcile. The enqueue then changes its status.
	edited := func(changed fields) func(*record) {
		return func(r *record) {
			r.reconcile()
			r.write(site, changed)
			r.check(all(r.writes(site, fields{"status": map[string]any{"phase": "Running"}})), nil)
		}
	}
	checkJudgements(t, []judged{
		{"the test changes a label of the object", edited(fields{"labels": map[string]any{"size": "2"}}), "lost wake-up"},
		{"the test overwrites the status of the object", edited(fields{"status": map[string]any{"phase": "Failed"}}), ""},
		{"the test changes the finalizers of the object", edited(fields{"finalizers": []any{"example.com/test"}}), ""},
		{"a condition changes its status", missed(ready("False", "NoTheme"), ready("True", "Running")), "lost wake-up"},
		{"a condition changes only its explanation", missed(ready("False", "NoTheme"), ready("False", "BadTheme")), ""},
		{"the controller has missed a creation and an update", func(r *record) {
			r.reconcile(r.reads(config))
			r.write(config, fields{})
			r.write(config, fields{"data": "dark"})
			r.check(all(r.reads(config), r.writes(site, fields{"theme": "dark"})), nil)
		}, "lost wake-up at site.go:10: nothing wakes the controller when a ConfigMap is created"},
		{"the change is the probe's deletion", func(r *record) {
			r.write(config, fields{})
			r.reconcile(r.reads(config))
			r.deleteTarget(config)
			r.check(all(r.reads(config), r.writes(site, fields{"status": "dark"})), nil)
		}, ""},
		{"the enqueue reads a change", missed("light", "dark"), "lost wake-up at site.go:10: nothing wakes the controller when a ConfigMap is changed"},
		{"only a time changes", missed("since 2026-05-01T10:00:00Z", "since 2026-05-01T10:02:00Z"), ""},
		{"only an order changes", missed([]any{"a", "b"}, []any{"b", "a"}), ""},
		{"no change explains the write", func(r *record) {
			r.write(config, fields{})
			r.reconcile(r.reads(config))
			r.check(all(r.reads(config), r.writes(site, fields{"theme": "expired"})), nil)
		}, ""},
		{"every reconcile changes the field", func(r *record) {
			r.reconcile()
			r.write(config, fields{})
			r.check(all(r.reads(config), r.writes(site, fields{"count": 1})), all(r.writes(site, fields{"count": 2})))
		}, ""},
		{"the test plays the controller of a StatefulSet", func(r *record) {
			set := engine.Ref{Kind: "StatefulSet", Namespace: "web", Name: "shop"}
			pod := engine.Ref{Kind: "Pod", Namespace: "web", Name: "shop-0"}
			r.reconcile(r.writes(set, fields{}))
			r.write(pod, r.ownedBy(set))
			r.check(all(r.reads(pod), r.writes(site, fields{"leader": "shop-0"})), nil)
		}, ""},
	})
}

func TestStuckDeletion(t *testing.T) {
	held := fields{"finalizers": []any{"example.com/backup"}}
	// outlast deletes secret and then site. Each later reconcile reads some objects, and keeps the finalizer.
	outlast := func(r *record, reads ...func()) {
		r.deleteTarget(secret)
		r.step(wire.StepDeleteRest, engine.Ref{}, r.writes(site, fields{"deletionTimestamp": "now"}))
		r.reconcile(reads...)
		r.check(reads, reads)
		r.step(wire.StepOutlast, engine.Ref{})
	}
	defineSecrets := func(r *record) {
		r.write(engine.Ref{Kind: "CustomResourceDefinition", Name: "secrets"}, fields{"spec": map[string]any{"names": map[string]any{"kind": secret.Kind}}})
	}
	checkJudgements(t, []judged{
		{"the missing object is a custom resource whose controller does not run", func(r *record) {
			defineSecrets(r)
			r.write(secret, fields{})
			r.reconcile(r.writes(site, held))
			outlast(r, r.reads(secret))
		}, ""},
		{"the missing object is a custom resource whose controller runs", func(r *record) {
			defineSecrets(r)
			r.write(secret, fields{})
			r.reconcile(r.writes(site, held), r.writes(secret, fields{"status": "ready"}))
			outlast(r, r.reads(secret))
		}, "stuck deletion at site.go:10"},
		{"the clean-up needs an object that is gone", func(r *record) {
			r.write(secret, fields{})
			r.reconcile(r.writes(site, held))
			outlast(r, r.reads(secret))
		}, "stuck deletion at site.go:10: the deletion of a Site never finishes once its Secret is gone; add a branch for a Secret that is not found"},
		{"the finalizer has no domain", func(r *record) {
			r.write(secret, fields{})
			r.reconcile(r.writes(site, fields{"finalizers": []any{"backup"}}))
			outlast(r, r.reads(secret))
		}, "stuck deletion"},
		{"the controller finds all that it needs", func(r *record) {
			r.write(secret, fields{})
			r.reconcile(r.writes(site, held))
			outlast(r)
		}, ""},
		{"the finalizer is the test's own", func(r *record) {
			r.write(secret, fields{})
			r.write(site, held)
			outlast(r, r.reads(secret))
		}, ""},
		{"the clean-up waits for a Job", func(r *record) {
			r.write(secret, fields{})
			r.reconcile(r.writes(site, held))
			outlast(r, r.writes(engine.Ref{Kind: "Job", Name: "backup"}, fields{}), r.reads(secret))
		}, ""},
	})
}

func TestWriteByANamesake(t *testing.T) {
	// recreated lets the reconcile of a new site make some change to the child of the old one.
	recreated := func(change func(*record) fields) func(*record) {
		return func(r *record) {
			r.reconcile(r.writes(config, r.ownedBy(site)))
			r.deleteTarget(site)
			r.step(wire.StepRecreate, site, r.writes(site, fields{}))
			r.step(wire.StepSettle, engine.Ref{}, r.reconciles(r.reads(config), r.writes(config, change(r))))
		}
	}
	adoption := func(r *record) fields {
		change := r.ownedBy(site)
		change["data"] = "new"
		return change
	}
	checkJudgements(t, []judged{
		{"it changes the child", recreated(func(*record) fields { return fields{"data": "new"} }),
			"write by a namesake at site.go:10: a recreated Site changes a ConfigMap of its predecessor"},
		{"it adopts the child", recreated(adoption), ""},
		{"it deletes the child", recreated(func(*record) fields { return nil }), ""},
		{"it labels the child", recreated(func(*record) fields { return fields{"labels": map[string]any{"old": "yes"}} }), ""},
	})
}

func TestPanic(t *testing.T) {
	panics := func(r *record, file string) {
		r.Probe.Panics = append(r.Probe.Panics, suite.ProbePanic{At: r.tick(), Value: "nil map", Stack: []wire.StackLine{{File: file, Line: 7}}})
	}
	checkJudgements(t, []judged{
		{"after the deletion", func(r *record) {
			r.deleteTarget(site)
			panics(r, "site.go")
		}, "panic at site.go:7: the controller panics after a Site is deleted"},
		{"while a finalizer holds the object", func(r *record) {
			r.step(wire.StepDelete, site, r.writes(site, fields{"deletionTimestamp": "now"}))
			panics(r, "site.go")
		}, ""},
		{"after the other objects are deleted too", func(r *record) {
			r.deleteTarget(site)
			r.step(wire.StepDeleteRest, engine.Ref{})
			panics(r, "site.go")
		}, ""},
		{"in a strict mock", func(r *record) {
			r.deleteTarget(site)
			panics(r, "mock_test.go")
		}, ""},
		{"also before the deletion", func(r *record) {
			panics(r, "site.go")
			r.deleteTarget(site)
			panics(r, "site.go")
		}, ""},
	})
}

func TestARunThatHasNotTestedItsProbeSaysWhy(t *testing.T) {
	for want, run := range map[NotProbedReason]func(*record){
		Probed:       func(r *record) { r.check(nil, nil) },
		FailsAlone:   func(r *record) { r.test.Failure = &wire.FailedAssertion{} },
		GotStuck:     func(r *record) { r.Ending = suite.Hung },
		isRefused:    func(r *record) { r.Probe.Obstacle = "a webhook denies the deletion" },
		endsEarly:    func(r *record) { r.Probe.IsComplete = false },
		noController: func(r *record) { r.step(wire.StepEnqueueAgain, engine.Ref{}) },
		failsLater: func(r *record) {
			r.Probe.HasBegun = true // the first step has not ended
			r.test.Failure = &wire.FailedAssertion{}
		},
	} {
		r := newRecord()
		r.Probe.IsComplete = true
		run(r)
		if got := WhyNotProbed(&r.SuiteResult, r.test.Name); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
