package looptest

import "github.com/vmreplay/vmreplay/sim/internal/loop"

// A Triage records the violations that tasks report. Its zero value is empty.
type Triage struct{ Findings []*Finding }

// A Finding is a reported violation.
type Finding struct {
	loop.Violation
	// ID is that of the claim, or else the name of the check.
	ID string
	// Fields are the further fields that the mistake gets wrong.
	Fields []string
}

// Record is a value for loop.T.Triage. It makes a finding of every violation.
func (tr *Triage) Record(_ *loop.T, v loop.Violation) loop.Verdict {
	f := &Finding{Violation: v, ID: v.Check}
	if v.Claim != nil {
		f.ID = v.Claim.ID
	}
	tr.Findings = append(tr.Findings, f)
	return loop.Verdict{ID: f.ID, Affects: func(fields ...string) { f.Fields = append(f.Fields, fields...) }}
}
