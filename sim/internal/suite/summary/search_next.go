package summary

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
)

// next returns the most useful step. A search always has one, and a replay has one while its finding fails.
func (out *SearchText) next() []string {
	if undecided := out.Judging.UndecidedIDs(out.Reports); undecided != nil && !out.Verdict.Result().HasRun() {
		return []string{"judge the undecided race with vmreplay show " + undecided[0] + ", and then fix it or accept it"}
	}
	if i := slices.IndexFunc(out.Summary.Findings, func(f render.Description) bool { return f.Fails() }); i >= 0 && !out.Judging.AcceptsAll {
		return out.nextForFinding(&out.Summary.Findings[i])
	}
	if !out.hasSearched() {
		return nil
	}
	return []string{out.nextWithoutFinding()}
}

func (out *SearchText) nextForFinding(f *render.Description) []string {
	isKnownByID := f.Replay == findings.ReplayCommand(f.ID)
	switch {
	case isKnownByID && out.isSaved(f.ID):
		return []string{"after a fix, vmreplay diff HEAD --prove " + f.ID + ` proves it; to accept the finding instead, add "accepted: REASON" to its file`}
	case isKnownByID:
		return []string{showCommand(f) + "; add --save to its replay to keep it"}
	case out.hasSearched():
		return []string{fmt.Sprintf("replay finding %d with the command at its end", f.Number)}
	}
	return nil
}

func showCommand(f *render.Description) string {
	return fmt.Sprintf("vmreplay show %s prints the steps of finding %d", f.ID, f.Number)
}

func (out *SearchText) isSaved(id string) bool {
	hasFile := func(f finding.Finding) bool { return f.ID == id && f.File != "" }
	return out.Judging.Save || slices.ContainsFunc(out.Reports, func(r *finding.Report) bool { return slices.ContainsFunc(r.Findings, hasFile) })
}

// canBeSaved reports whether a finding is advice from a probe. A panic to which no test objects has no verdict to save.
func (out *SearchText) canBeSaved(advice render.Description) bool {
	isOfProbe := func(f finding.Finding) bool { return f.ID == advice.ID && f.Race != nil && f.Race.Rule != "" }
	return advice.IsAdvice && slices.ContainsFunc(out.Reports, func(r *finding.Report) bool { return slices.ContainsFunc(r.Findings, isOfProbe) })
}

// nextWithoutFinding puts a failure that the search has seen before any further search.
func (out *SearchText) nextWithoutFinding() string {
	unsettledID := out.firstUnsettledID()
	advice := slices.IndexFunc(out.Summary.Findings, func(f render.Description) bool { return f.IsAdvice })
	switch {
	case out.notes(findings.NoteBroken) != nil:
		return "fix the broken test first: vmreplay test without --for and --budget prints its output"
	case unsettledID != "":
		return findings.ReplayCommand(unsettledID) + " finishes the analysis of a failure"
	case out.notes(findings.NoteNoVerdict) != nil:
		return `remove the reason for "no verdict" above, and run the same command again`
	case out.notes(findings.NoteUntested) != nil && !out.Verdict.Passed():
		return `let the saved finding under "untested" run, or delete its file`
	case out.Judging.AcceptsAll && len(out.Summary.Findings) > 0:
		return "commit the baseline, and search without --update-baseline from now on"
	case advice >= 0 && !out.canBeSaved(out.Summary.Findings[advice]):
		return showCommand(&out.Summary.Findings[advice])
	case advice >= 0:
		return showCommand(&out.Summary.Findings[advice]) + "; if it is a bug, add --save to its replay"
	case out.totals().shard != "":
		return "write the result of each shard with --format json, and pass the files to vmreplay merge"
	case out.judgesChange():
		return "the change's plan is complete; to search the rest, run the command with --for, and without --base"
	case out.hasNothingToVary():
		return "search tests that make requests, start goroutines or read the clock"
	case out.Coverage().IsPartial():
		return out.Coverage().Advice()
	case out.totals().probesLeft > 0:
		return "to run the remaining probes, run the same command with a longer --for"
	case out.Coverage().IsRemembered():
		return "the plan is complete; the same command now repeats the faults that were tried longest ago, and then draws new random ones"
	}
	return "to try other random faults, run the same command with another --seed"
}

// firstUnsettledID returns the ID under which a replay finishes an analysis, or "".
func (out *SearchText) firstUnsettledID() string {
	for _, r := range out.Reports {
		for _, n := range r.Suite.Notes {
			if n.Kind == findings.NoteUnsettled && n.ID != "" {
				return n.ID
			}
		}
	}
	return ""
}
