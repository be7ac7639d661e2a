package generate

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

func TestChildThatAwaitsAStuckPodIsNoSymptom(t *testing.T) {
	r := &run.Result{Status: run.Judged, Trace: &engine.Trace{}, Violations: []run.OracleFailure{{
		Check: oracle.Recovers, Oracle: oracle.Recovers,
		Differences: []oracle.Difference{
			{Object: engine.Ref{Kind: "Service"}, Change: oracle.Missing},
			{Object: engine.Ref{Kind: "Deployment"}, Field: "spec.template.spec.nodeSelector.example.com/zone", Change: oracle.Extra},
			{Object: engine.Ref{Kind: "Pod"}, Change: oracle.Stuck},
		},
	}}}
	got := (&SampleSearch{Subject: &action.Subject{}, campaign: &Campaign{}}).symptomsOf(r)
	if len(got) != 1 || got[0].field != "spec.template.spec.nodeSelector" {
		t.Errorf("got the symptoms %+v, want only the Deployment's node selector", got)
	}
}

func TestIgnoredEditsCoverRemovalsOnlyWithEvidence(t *testing.T) {
	for f, covers := range map[*failure]bool{{}: false, {leavesOld: true}: true, {reversals: maxReversals}: true} {
		c := &Campaign{mistakes: map[mistake]*failure{{class: ids.EditIgnored, child: "Deployment"}: f}}
		if (c.known(mistake{class: ids.RemovalIgnored, child: "Deployment"}, oracle.Extra) == f) != covers {
			t.Errorf("%+v: want %t for a removal from the Deployment", f, covers)
		}
		if c.known(mistake{class: ids.RemovalIgnored, child: "Service"}, oracle.Extra) != nil {
			t.Errorf("%+v covers a removal from the Service", f)
		}
	}
}

func TestIgnoredRemovalsCoverOnlyWhatAnEditLeavesBehind(t *testing.T) {
	f, edit := &failure{}, mistake{class: ids.EditIgnored, child: "Deployment"}
	c := &Campaign{mistakes: map[mistake]*failure{{class: ids.RemovalIgnored, child: "Deployment"}: f}}
	if c.known(edit, oracle.Extra) != f || c.known(edit, oracle.Changed) != nil {
		t.Error("want the finding to cover a field that stays, and not one that has the old value")
	}
}
