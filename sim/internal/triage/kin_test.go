package triage

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

func TestDifferencesBehindOneGuardAreOneFinding(t *testing.T) {
	var c Findings
	var own []string
	for i, line := range []int{40, 40, 70} {
		f := failureOf("", fmt.Sprint("builder", i))
		f.Diagnosis.Run, own = &simrun.Result{}, append(own, f.ID)
		f.Marked = rootcause.Mark{File: "pods.go", Line: line, Act: rootcause.SkipsField, Condition: `pod.UID == ""`}
		c.joinKin(f)
		c.addAll(&findings.Report{Scenario: "edit"}, f)
	}
	if len(c.Groups) != 2 || c.WithID(own[1]) != c.Groups[0] || c.Groups[1].Shown.ID != own[2] {
		t.Errorf("expected one finding for each guard, the first also under the ID %s, found %+v", own[1], c.Groups)
	}
}

func TestDenialsInOneAPIGroupAreOneFinding(t *testing.T) {
	var c Findings
	for _, p := range []engine.Permission{{Group: "db.io", Resource: "users"}, {Group: "db.io", Resource: "roles"}, {Resource: "pods"}, {Resource: "nodes"}} {
		f := failureOf("", p.Resource)
		f.Cause.Check, f.Diagnosis.Run = check.NoForbidden, &simrun.Result{Denials: []simrun.Denial{{Denial: engine.Denial{Permission: p}}}}
		c.joinKin(f)
		c.addAll(&findings.Report{Scenario: "created"}, f)
	}
	if len(c.Groups) != 3 {
		t.Errorf("expected one finding for the group and one for each core resource, found %d", len(c.Groups))
	}
}
