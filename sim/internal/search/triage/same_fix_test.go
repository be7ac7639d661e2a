package triage

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestDifferencesBehindOneGuardAreOneFinding(t *testing.T) {
	var c Findings
	var own []string
	for i, line := range []int{40, 40, 70} {
		f := failureOf("", fmt.Sprint("builder", i))
		f.Diagnosis.Run, own = &run.Result{}, append(own, f.ID)
		f.Marked = cause.Mark{File: "pods.go", Line: line, Act: cause.SkipsField, Condition: `pod.UID == ""`}
		c.joinKin(f)
		c.addAll(&finding.Report{Scenario: "edit"}, f)
	}
	if len(c.Groups) != 2 || c.WithID(own[1]) != c.Groups[0] || c.Groups[1].Shown.ID != own[2] {
		t.Errorf("expected one finding for each guard, the first also under the ID %s, found %+v", own[1], c.Groups)
	}
}

func TestDenialsInOneAPIGroupAreOneFinding(t *testing.T) {
	var c Findings
	for _, p := range []engine.Permission{{Group: "db.io", Resource: "users"}, {Group: "db.io", Resource: "roles"}, {Resource: "pods"}, {Resource: "nodes"}} {
		f := failureOf("", p.Resource)
		f.Cause.Check, f.Diagnosis.Run = check.NoForbidden, &run.Result{Denials: []run.Denial{{Denial: engine.Denial{Permission: p}}}}
		c.joinKin(f)
		c.addAll(&finding.Report{Scenario: "created"}, f)
	}
	if len(c.Groups) != 3 {
		t.Errorf("expected one finding for the group and one for each core resource, found %d", len(c.Groups))
	}
}

func TestFieldsThatOneUpdateNeverRemovesAreOneFinding(t *testing.T) {
	var c Findings
	for i, test := range []struct {
		writer   int
		expected any
	}{{40, nil}, {40, nil}, {70, nil}, {40, "another value"}} {
		f := failureOf("", fmt.Sprint("builder", i))
		d := oracle.Difference{Object: engine.Ref{Kind: "Deployment"}, Field: fmt.Sprint("spec.field", i), Expected: test.expected, Found: "old"}
		f.Diagnosis.Run = &run.Result{Violations: []run.OracleFailure{{Check: f.Cause.Check, Oracle: oracle.PathIndependent, Differences: []oracle.Difference{d}}}}
		f.Marked, f.Diagnosis.Writer = cause.Mark{File: "pods.go", Line: i, Act: cause.SetsField}, cause.Mark{File: "sync.go", Line: test.writer}
		c.joinKin(f)
		c.addAll(&finding.Report{Scenario: "edit"}, f)
	}
	if len(c.Groups) != 3 {
		t.Errorf("expected one finding for each update and one for the wrong value, found %d", len(c.Groups))
	}
}

func TestOneDroppedErrorIsOneFinding(t *testing.T) {
	var c Findings
	for i, failed := range []string{"create Role", "create Role", "delete Role"} {
		f := failureOf("", fmt.Sprint("caller", i))
		f.Diagnosis.Run, f.Marked = &run.Result{}, cause.Mark{File: "roles.go", Line: i, Function: "sync", Act: cause.DropsError, Failed: failed}
		c.joinKin(f)
		c.addAll(&finding.Report{Scenario: "created"}, f)
	}
	if len(c.Groups) != 2 {
		t.Errorf("expected one finding for each request, found %d", len(c.Groups))
	}
}

func TestLoopsOfOneRequestAreOneFinding(t *testing.T) {
	var c Findings
	for i, request := range []string{"update Site status", "update Site status", "update Service"} {
		f := failureOf("", fmt.Sprint("caller", i))
		f.Diagnosis.Run, f.Marked = &run.Result{}, cause.Mark{File: "write.go", Line: 20, Act: cause.Repeats, Request: request}
		c.joinKin(f)
		c.addAll(&finding.Report{Scenario: "created"}, f)
	}
	if len(c.Groups) != 2 {
		t.Errorf("expected one finding for each request, found %d", len(c.Groups))
	}
}
