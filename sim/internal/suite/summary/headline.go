package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// headline counts the tests of the verdict, and names what has not run in the simulation.
func (s *PlainSummary) headline(all session.GoTestRecord) string {
	parts := []string{s.countTests(all)}
	if n := s.countCached(); n > 0 {
		parts = append(parts, render.Plural(n, "suite")+" came from the cache")
	}
	if slices.ContainsFunc(s.Records.Runs, func(r session.SuiteRecord) bool { return r.HidesSpecs() }) {
		parts = append(parts, "specs could not be counted")
	}
	unfinished := 0
	deselected := 0
	for _, r := range s.Records.Runs {
		deselected += len(r.Deselected)
		if r.Ending != suite.Finished {
			unfinished++
		}
	}
	if deselected > 0 {
		parts = append(parts, "a filter that TestMain sets left out "+render.Plural(deselected, "test"))
	}
	if unfinished > 0 {
		parts = append(parts, render.Plural(unfinished, "run")+" ended early")
	}
	if n := s.Verdict.Count(verdict.Package).NotStarted; n > 0 {
		parts = append(parts, render.Plural(n, "suite")+" never started")
	}
	if n := s.Records.UnstartedBinaries(); n > 0 {
		parts = append(parts, "the command compiled "+render.Plural(n, "package")+" without starting the tests")
	}
	if n := all.Omissions.TaggedSuites(); n > 0 {
		parts = append(parts, "build tags hide tests of "+render.Plural(n, "suite"))
	}
	if all.Ordinary > 0 {
		parts = append(parts, render.Plural(all.Ordinary, "package")+" of ordinary tests")
	}
	if n := s.Verdict.Count(verdict.Package).Forgiven; n > 0 {
		parts = append(parts, render.Plural(n, "ordinary test")+" passed only in a rerun")
	}
	if all.Unobserved > 0 {
		parts = append(parts, "only the command's exit code speaks for "+render.Plural(all.Unobserved, "package")+" that it has compiled")
	}
	if all.LeftOut > 0 {
		parts = append(parts, "--suites left out "+render.Plural(all.LeftOut, "package")+" of other tests")
	}
	if len(all.OnRealEnvtest) > 0 {
		parts = append(parts, "on real envtest, as vmreplay.yaml says: "+strings.Join(slices.Compact(all.OnRealEnvtest), ", "))
	}
	return strings.Join(parts, "; ")
}

// countCached counts the suites of which a result has come from the cache.
func (s *PlainSummary) countCached() int {
	folders := map[string]bool{}
	for _, r := range s.Records.Runs {
		if r.IsCached {
			folders[r.Package] = true
		}
	}
	return len(folders)
}

func (s *PlainSummary) countTests(all session.GoTestRecord) string {
	var elapsed time.Duration
	folders := map[string]bool{}
	skipped := 0
	listed := 0
	for _, r := range s.Records.Runs {
		folders[r.Package] = true
		elapsed += r.Elapsed
		skipped += r.Counts.Skipped
		listed += r.Counts.Listed
	}
	if len(folders) == 0 && len(all.Omissions.BuiltForReplays) > 0 {
		return "only saved findings run in the simulation"
	}
	if len(folders) == 0 {
		return "nothing ran in the simulation"
	}
	tests := s.Verdict.Count(verdict.Test)
	text := fmt.Sprintf("%s in %v of virtual time: %d passed, %d failed, %d skipped",
		render.Plural(len(folders), "suite"), elapsed.Round(time.Second), tests.Passed, tests.Failed, skipped)
	if listed > 0 {
		text += fmt.Sprintf(", %d only listed by a dry run", listed)
	}
	if tests.NoVerdict > 0 {
		text += fmt.Sprintf(", %d without a verdict", tests.NoVerdict)
	}
	if tests.NotStarted > 0 {
		text += fmt.Sprintf(", %d never started", tests.NotStarted)
	}
	if tests.Forgiven > 0 {
		text += "; " + render.Plural(tests.Forgiven, "test") + " passed only in a rerun"
	}
	return text
}

// reasonsOf returns the reasons for an exit code other than 0. A failed test has none, because its own output is the reason.
// Beside such a test, or one that never started, the reasons name those without a verdict. Their output may look like a failure too,
// and their crash may have kept the others from starting. Only the first few reasons are given in full, and a last line counts the rest.
func reasonsOf(record *verdict.Record) (reasons []string) {
	const limit = 3
	decisive := record.Result()
	showsUnfinished := decisive == verdict.Failed || decisive == verdict.NotStarted
	objections := record.Objections()
	var names []string // of the item with each reason
	for _, e := range objections {
		isBesideWorse := showsUnfinished && e.Result == verdict.Unfinished
		isShown := e.Result == decisive || isBesideWorse
		if isShown && e.Reason != "" && !slices.Contains(reasons, e.Reason) {
			reasons = append(reasons, e.Reason)
			names = append(names, cmp.Or(e.Name, e.Group, "the command"))
		}
	}
	if reasons == nil && decisive == verdict.NotStarted && len(objections) > 0 {
		return []string{"no verdict: " + objections[0].Explain()}
	}
	if len(reasons) <= limit+1 { // a last line in place of one reason would save no line
		return reasons
	}
	return append(reasons[:limit], fmt.Sprintf("no verdict: %d more: %s", len(reasons)-limit, render.Listed(names[limit:])))
}
