package probes

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// addSiteTest records a test that creates site and a ConfigMap that no reconcile reads. The controller creates secret.
func addSiteTest(r *record, name string) {
	r.begin(name)
	clear(r.objects)
	r.write(config, fields{})
	r.write(site, fields{})
	r.reconcile(r.writes(secret, r.ownedBy(site)))
}

func describePlanned(all []Planned) (texts []string) {
	for _, p := range all {
		texts = append(texts, fmt.Sprintf("%s: %s %s", p.Test, p.Action, p.Target.Kind))
	}
	slices.Sort(texts)
	return texts
}

func TestAHundredSimilarTestsCostTheProbesOfOne(t *testing.T) {
	r := newRecord()
	const tests = 100
	for i := range tests {
		addSiteTest(r, fmt.Sprint("Test", i))
	}
	plan := Plan(&r.SuiteResult)
	want := []string{"Test0: delete Secret", "Test0: delete Site", "Test0: recreate Site", "Test0: survey "}
	if got := describePlanned(plan.Novel); !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
	if got := len(plan.Further); got != (tests-1)*len(want) {
		t.Errorf("want the same probes for each other test, got %d further probes", got)
	}
}

func TestANewReadingLineGetsAProbe(t *testing.T) {
	r := newRecord()
	addSiteTest(r, "TestPlain")
	addSiteTest(r, "TestThemed")
	r.reconcile(r.reads(config))
	if got := describePlanned(Plan(&r.SuiteResult).Novel); !slices.Contains(got, "TestThemed: delete ConfigMap") {
		t.Errorf("want a deletion of the ConfigMap, got %q", got)
	}
}

func TestATestStopsBeforeItCleansUp(t *testing.T) {
	r := newRecord()
	addSiteTest(r, "TestTidy")
	creation := r.test.Operations[1].Point.String()
	r.write(site, nil)
	r.write(config, nil)
	plan := Plan(&r.SuiteResult).Novel
	if len(plan) == 0 {
		t.Fatal("want probes, got none")
	}
	for _, p := range plan {
		if p.Action != wire.ProbeSurvey && p.After != creation {
			t.Errorf("want a stop after %q, got %+v", creation, p.PlannedProbe)
		}
	}
}

func TestNoProbeNeedsAFailingTestOrDeletesANamespace(t *testing.T) {
	r := newRecord()
	addSiteTest(r, "TestFails")
	r.test.State = wire.Failed
	r.begin("TestNamespace")
	namespace := engine.Ref{Kind: "Namespace", Name: "web"}
	r.write(namespace, fields{})
	r.reconcile(r.reads(namespace))
	want := []string{"TestNamespace: survey "}
	if got := describePlanned(Plan(&r.SuiteResult).Novel); !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}
