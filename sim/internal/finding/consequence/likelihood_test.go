package consequence

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestUnlikelyAndSlightFailuresRankLower(t *testing.T) {
	type faults = []engine.Fault
	rejected := engine.Fault{Point: "operator: update Site shop #1", Effect: fault.Status(500)}
	rewound := engine.Fault{Point: rejected.Point, Effect: fault.Rewind(time.Millisecond)}
	late := func(kind string) engine.Fault {
		return engine.Fault{Point: "operator: deliver " + kind + " shop ADDED #1", Delay: time.Second}
	}
	after := func(d time.Duration) Healing {
		return Healing{Way: ByItself, After: metav1.Duration{Duration: d}}
	}
	const user, corrupted = "| " + engine.User, "| " + engine.User + " ConfigMap shop data: {state: broken}"
	const conditions = "| operator Site shop status: {conditions: [{type: Started, status: 'True'}]}"
	port, never := differs("Service shop", "spec.ports", oracle.Changed), Healing{Way: Never}
	for _, test := range []struct {
		name, writes string
		difference   oracle.Difference
		Circumstances
		harm, want Level
	}{
		{"an ordinary action", "", port, Circumstances{}, Drift, Drift},
		{"one fault", "", port, Circumstances{Faults: faults{rejected}}, Drift, Drift},
		{"one cache lags", "", port, Circumstances{Faults: faults{late("Pod"), late("Service")}}, Drift, Drift},
		{"two faults", "", port, Circumstances{Faults: faults{rejected, late("Pod")}}, Drift, Minor},
		{"a crash and a lagging replica", "", port, Circumstances{Faults: faults{rewound}}, Outage, Minor},
		{"those cause an outage that lasts", "", port, Circumstances{Faults: faults{rewound}, Healing: never}, Outage, Drift},
		{"a fault and a deleted child", user + " Service shop gone: true", port, Circumstances{Faults: faults{rejected}}, Drift, Minor},
		{"corrupted data breaks another child", corrupted, port, Circumstances{Healing: never}, Outage, Minor},
		{"edited data is not reverted", corrupted, differs("ConfigMap shop", "data.state", oracle.Changed), Circumstances{}, Drift, Drift},
		{"an annotation", "", differs("Service shop", "metadata.annotations.a.io/b", oracle.Missing), Circumstances{}, Drift, Minor},
		{"an annotation of pods", "", differs("Deployment shop", "spec.template.metadata.annotations.a", oracle.Missing), Circumstances{}, Drift, Drift},
		{"a label", "", differs("Service shop", "metadata.labels.a", oracle.Missing), Circumstances{}, Drift, Drift},
		{"a lost condition", conditions, differs("Site shop", "status.conditions[Scrubbed]", oracle.Missing), Circumstances{Faults: faults{rejected}}, WrongStatus, Minor},
		{"a lost Ready", conditions, differs("Site shop", "status.conditions[Ready]", oracle.Missing), Circumstances{Faults: faults{rejected}}, WrongStatus, WrongStatus},
		{"a retry heals", "", port, Circumstances{Faults: faults{rejected}, Healing: after(10 * time.Minute)}, Drift, Minor},
		{"only a resync heals", "", port, Circumstances{Faults: faults{rejected}, Healing: after(10 * time.Hour)}, Drift, Drift},
	} {
		r := runOf(t, test.writes)
		r.Violations = []run.OracleFailure{{Check: "check", Differences: []oracle.Difference{test.difference}}}
		if got, reason := Weigh(test.harm, r, "check", test.Circumstances); got != test.want || (reason == "") != (got == test.harm) {
			t.Errorf("%s: got %v because %q, want %v", test.name, got, reason, test.want)
		}
	}
}

func TestAnotherOwnerIsMinorButNoOwnerIsNot(t *testing.T) {
	for owners, want := range map[string]Level{"[{kind: Site, name: second}]": Minor, "[]": Drift} {
		r := runOf(t, "| operator Service shop metadata: {ownerReferences: "+owners+"}")
		lost := differs("Service shop", "metadata.ownerReferences[shop]", oracle.Missing)
		r.Violations = []run.OracleFailure{{Check: oracle.PathIndependent, Differences: []oracle.Difference{lost}}}
		if got, _ := Weigh(Drift, r, oracle.PathIndependent, Circumstances{}); got != want {
			t.Errorf("owners %s: got %v, want %v", owners, got, want)
		}
	}
}

func TestASampleThatNeverWorkedLowersALoopButNoPanic(t *testing.T) {
	for name, want := range map[string]Level{check.HotLoop: Minor, check.NoPanic: Drift, check.NoForbidden: Drift} {
		if got, _ := Weigh(Drift, runOf(t, ""), name, Circumstances{NeverReady: true}); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestASampleThatNeverWorkedLowersAHangingDeletionButNoLeftover(t *testing.T) {
	for change, want := range map[oracle.Change]Level{oracle.Stuck: Minor, oracle.Extra: Drift} {
		r := runOf(t, "")
		r.Violations = []run.OracleFailure{{Check: oracle.CleansUp, Differences: []oracle.Difference{differs("Site shop", "", change)}}}
		if got, _ := Weigh(Drift, r, oracle.CleansUp, Circumstances{NeverReady: true}); got != want {
			t.Errorf("%s: got %v, want %v", change, got, want)
		}
		if got, _ := Weigh(Drift, r, oracle.CleansUp, Circumstances{}); got != Drift {
			t.Errorf("%s of a sample that works: got %v, want drift", change, got)
		}
	}
}

func TestARestartOfTheOperatorInTheTimelineIsAFault(t *testing.T) {
	heals := Circumstances{Healing: Healing{Way: ByItself, After: metav1.Duration{Duration: 3 * time.Minute}}}
	for process, want := range map[string]Level{"operator": Minor, "kube-scheduler": Drift} {
		r := runOf(t, "")
		r.Scenario.Timeline = []scenario.Event{{Do: &event.Restart{Process: process}}}
		if got, _ := Weigh(Drift, r, oracle.SameEnd, heals); got != want {
			t.Errorf("a restart of %s: got %v, want %v", process, got, want)
		}
	}
}

func TestAWorkloadAtZeroIsTheWorstDifference(t *testing.T) {
	scaled := differs("Deployment shop", "spec.replicas", oracle.Changed)
	scaled.Found = int64(0)
	all := []oracle.Difference{differs("Site shop", "status.phase", oracle.Changed), differs("CronJob report", "spec.suspend", oracle.Changed), scaled}
	if WorstFirst(runOf(t, ""), all); all[0].Field != "spec.replicas" || all[2].Field != "status.phase" {
		t.Errorf("got the order %v", all)
	}
}
