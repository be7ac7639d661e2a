package findings

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// isUndecided reports whether a finding leaves the command without a verdict, because only bugs of the controller are meant to
// fail it, and no control run has shown whether this finding is one.
func (j *Judging) isUndecided(f *finding.Finding) bool {
	failsOnlyBugs := j.FailOn == finding.ControllerBugLevel && !j.AcceptsAll
	isNew := f.Known == nil && f.Doubt == "" && !f.IsAdvice()
	return failsOnlyBugs && isNew && f.Race.Class == string(races.Undecided)
}

// UndecidedIDs returns the IDs of the undecided findings that leave a command with --fail-on controller without a verdict.
func (j *Judging) UndecidedIDs(reports []*finding.Report) (ids []string) {
	for _, r := range reports {
		for i := range r.Findings {
			if f := &r.Findings[i]; j.isUndecided(f) {
				ids = append(ids, f.ID)
			}
		}
	}
	return ids
}

// recordUndecided adds the undecided findings to a verdict. They get no note, because a shard's report stores its notes, and merge
// may have another --fail-on or another baseline.
func recordUndecided(record *verdict.Record, reports []*finding.Report, j *Judging) {
	for _, id := range j.UndecidedIDs(reports) {
		item := verdict.Item{Kind: verdict.Requirement, Name: "the class of " + id}
		record.Set(item, verdict.Unfinished, explainUndecided(id))
	}
}

func explainUndecided(id string) string {
	return id + " is an undecided race, so it may be a bug of the controller: judge it with vmreplay show " + id + ", and then fix it or accept it"
}
