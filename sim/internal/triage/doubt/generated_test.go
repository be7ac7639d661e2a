package doubt_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

func TestTheDenialOfAResourceThatOnlyTheSpecNamesIsDoubtful(t *testing.T) {
	for _, test := range []struct{ name, target, servedKind, needs string }{
		{name: "the spec names the resource", target: "rollouts", needs: "a cluster that serves rollouts.apps"},
		{name: "the spec names the group", target: "apps/v1", needs: "a cluster that serves rollouts.apps"},
		{name: "the code names the resource", target: "shop"},
		{name: "the resource is served", target: "rollouts", servedKind: "Rollout"},
	} {
		t.Run(test.name, func(t *testing.T) {
			run := record(t, created, ready, "user Site one spec: {target: "+test.target+"}")
			run.Status = simrun.Judged
			run.Denials = []simrun.Denial{{
				Denial: engine.Denial{Permission: engine.Permission{Group: "apps", Resource: "rollouts"}},
				Point:  engine.Point{Kind: test.servedKind},
			}}
			if d := assess(t, ready, "").Judge(&doubt.Failure{Run: run, Check: check.NoForbidden}); d.Needs != test.needs {
				t.Errorf("expected the need %q, found %+v", test.needs, d)
			}
		})
	}
}

func TestAnExpectationFromSenselessInputIsDoubtful(t *testing.T) {
	const (
		labelled   = " ConfigMap one metadata: {labels: {site: one}}"
		noSelector = "a reference run whose Service has a selector"
		noPast     = "an object that has a label with the sample's name before the operator sets it"
	)
	expecting := func(kind, field string, value any) state.Difference {
		d := wrong(kind, field, state.Changed)
		d.Expected = value
		return d
	}
	type all = []state.Difference
	selector, label := expecting("Service", "spec.selector", nil), expecting("ConfigMap", "metadata.labels.site", "one")
	for _, test := range []struct {
		name, first, needs string
		differences        all
	}{
		{name: "a fresh Service has no selector", differences: all{selector}, needs: noSelector},
		{name: "a fresh Service is an alias", differences: all{selector, expecting("Service", "spec.type", "ExternalName")}},
		{name: "a fresh Service has another selector", differences: all{expecting("Service", "spec.selector.app", "two")}},
		{name: "a supplied object starts with the label", first: "user" + labelled, differences: all{label}, needs: noPast},
		{name: "a child starts with the label", first: "operator" + labelled, differences: all{label}},
		{name: "the operator labels a supplied object", first: "user ConfigMap one data: {} | operator" + labelled, differences: all{label}},
		{name: "the label should be gone", first: "user" + labelled, differences: all{expecting("ConfigMap", label.Field, nil)}},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := &doubt.Failure{Run: record(t, test.first, created, ready, edited), Check: oracle.PathIndependent}
			f.Run.Violations = []simrun.Violation{{Check: f.Check, Oracle: f.Check, Differences: test.differences}}
			if d := assess(t, ready, "").Judge(f); d.Needs != test.needs {
				t.Errorf("expected the need %q, found %+v", test.needs, d)
			}
		})
	}
}
