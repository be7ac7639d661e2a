package looptest

import "github.com/vmreplay/vmreplay/sim/internal/search/loop"

// A TriageLog records the violations that tasks report. Its zero value is empty.
type TriageLog struct{ Findings []*Reported }

// A Reported is a reported violation.
type Reported struct {
	loop.Violation
	// ID is that of the claim, or else the name of the check.
	ID string
	// Fields are the further fields that the mistake gets wrong.
	Fields []string
}

// Record is a value for loop.T.Triage. It makes a finding of every violation.
func (tr *TriageLog) Record(_ *loop.T, v loop.Violation) loop.Disposition {
	f := &Reported{Violation: v, ID: v.Check}
	if v.Claim != nil {
		f.ID = v.Claim.ID
	}
	tr.Findings = append(tr.Findings, f)
	return loop.Disposition{ID: f.ID, Affects: func(fields ...string) { f.Fields = append(f.Fields, fields...) }}
}
