package pipeline

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// AddCoverage adds the coverage to a result, writes the profile, and proposes stubs.
func (s *Conclusion) AddCoverage(result *explore.SessionResult) {
	report := s.Covered()
	if len(result.Reports) > 0 {
		result.Reports[0].Exercised = report
	}
	result.Unsaved = errors.Join(result.Unsaved, s.Stubs.Report())
	if s.options.Cover.Profile != "" {
		if err := wholefile.Replace(s.options.Cover.Profile, s.profileOf(report)); err != nil {
			result.Unsaved = errors.Join(result.Unsaved, fmt.Errorf("--coverprofile: %w", err))
		}
	}
}

// profileOf returns the cover profile, with the blocks of the operator's Go if this machine has it.
func (s *Conclusion) profileOf(report *coverage.Measurement) []byte {
	profile, err := report.ProfileWith(coverage.GoCoverTool(s.Scope.Context(), s.Subject.Module()))
	if err != nil {
		s.Log.Notifyf(render.Warning, "--coverprofile has the blocks of Go 1.26, and does not merge with a profile of Go 1.27: %v", err)
		profile = report.Profile()
	}
	return profile
}

// exercised reports whether the runs tested any of the operator's work.
func (s *Conclusion) exercised() bool {
	report := s.Covered()
	return report.Exercised() || s.Coverage.Own && report.Covered > 0
}

// recordCoverage records whether the runs have exercised enough of the operator.
func (s *Conclusion) recordCoverage(record *verdict.Record) {
	item := verdict.Item{Kind: verdict.Requirement, Name: "some kind is exercised"}
	if s.options.Cover.Minimum != nil {
		item.Name = "--min-coverage"
	}
	if s.Scope.Interrupted() { // the coverage is that of a part, and the command records the interrupt
		return
	}
	result, why := s.judgeCoverage()
	record.Set(item, result, why)
}

// judgeCoverage returns the result that the coverage alone gives, and why if it is not Passed.
func (s *Conclusion) judgeCoverage() (result verdict.ItemResult, why string) {
	switch least, percent := s.options.Cover.Minimum, s.Covered().Percent(); {
	case s.Scope.Interrupted(): // the command says that its results are incomplete
	case len(s.unparsed()) > 0:
		return verdict.Unfinished, s.unparsed().Problem()
	case least == nil && !s.exercised() && s.Clock.Expired && lacksTime(s.Covered().Kinds):
		return verdict.Unfinished, "no kind was exercised within the time limit, so this is not a pass; give --for more time"
	case least != nil && percent < *least:
		return verdict.Failed, fmt.Sprintf("--min-coverage: expected at least %v%% of the reconcile statements to run, found %v%%", *least, math.Floor(10*percent)/10)
	case least == nil && !s.exercised():
		return verdict.Unfinished, "no kind was exercised, so this is not a pass; --min-coverage sets a threshold instead"
	}
	return verdict.Passed, ""
}

// unparsed returns the files of the operator that the coverage, the choice of fields and the causes of findings lack.
func (s *Conclusion) unparsed() coverage.UnparsedFiles { return s.Subject.Code().Unparsed }

// lacksTime reports whether a longer search might exercise a kind. More time does not help a sample that has run and
// waits for something that the simulation lacks.
func lacksTime(kinds []coverage.KindProgress) bool {
	return len(kinds) == 0 || slices.ContainsFunc(kinds, func(k coverage.KindProgress) bool { return k.State == coverage.NotRun })
}

// untestedKinds returns the kinds that were not exercised, except active ones whose samples only needed no work. A controller of
// Nodes, for example, may do nothing until a Node gets a label.
func untestedKinds(report *coverage.Measurement, active []string) []string {
	needsNoWork := func(k coverage.KindProgress) bool { return k.State == coverage.Idle && slices.Contains(active, k.Name) }
	rest := coverage.Measurement{Kinds: slices.DeleteFunc(slices.Clone(report.Kinds), needsNoWork)}
	return rest.NotExercised()
}

// verdictWithoutFindings returns the verdict of a search that has no finding.
func (s *Conclusion) verdictWithoutFindings() string {
	if unparsed := s.unparsed(); len(unparsed) > 0 {
		return "no verdict: " + unparsed.Clause()
	}
	if !s.exercised() {
		return "no verdict: nothing was exercised"
	}
	var gaps []string
	switch kinds := untestedKinds(s.Covered(), s.ActiveKinds); {
	case len(kinds) > 2:
		gaps = []string{render.Plural(len(kinds), "kind") + " were not exercised"}
	case len(kinds) == 2:
		gaps = []string{strings.Join(kinds, " and ") + " were not exercised"}
	case len(kinds) == 1:
		gaps = []string{kinds[0] + " was not exercised"}
	}
	if step := failingStep(s.health.Samples, s.Covered().Blockers); step != "" {
		gaps = append(gaps, step)
	}
	if len(s.Subject.Selected.Scenarios) > 0 {
		gaps = append(gaps, "only the scenarios of --scenario were searched")
	}
	if len(gaps) == 0 {
		return render.NothingFound
	}
	return render.NothingFound + ", but " + strings.Join(gaps, ", and ")
}

// gaps returns what a brief summary says in place of the details of the coverage: the kinds that were not exercised, and
// the step that failed in every run. The headline of a search without findings names that step itself.
func (s *Conclusion) gaps(hasFindings bool) (all []render.Section) {
	report := s.Covered()
	if kinds := untestedKinds(report, s.ActiveKinds); len(kinds) > 0 {
		all = append(all, render.Section{Label: "untested", Text: "not exercised: " + render.Listed(kinds)})
	}
	inHeadline := !hasFindings && s.exercised()
	if step := failingStep(s.health.Samples, report.Blockers); step != "" && !inHeadline && len(s.unhealthySections()) == 0 {
		all = append(all, render.Section{Label: "failed", Text: step})
	}
	return all
}

// Covered returns what the runs have exercised.
func (s *Conclusion) Covered() *coverage.Measurement {
	return s.Coverage.Report(s.histories.Samples, s.health)
}

// CoverageSections says how much the runs have exercised, and whether that is too little. With blockers, it also says
// what kept them from the rest.
func (s *Conclusion) CoverageSections(blockers bool) []render.Section {
	report := s.Covered()
	all := []render.Section{render.NewSection(render.Coverage, report.Headline(), report.Lines()...)}
	if kinds := s.Subject.Operator.Unselected; len(kinds) > 0 {
		all[0].Text += fmt.Sprintf(", %d more not selected", len(kinds))
		all[0].Details = append(all[0].Details, "not selected: "+strings.Join(kinds, ", "))
	}
	all = slices.Concat(all, []render.Section{s.tested()}, s.unhealthySections())
	if lines := coverage.InputLines(report.Inputs); len(lines) > 0 {
		varied := render.Section{Label: "varied", Text: render.Plural(len(lines), "object") + " that the operator reads", Details: lines, Role: render.Background}
		all = append(all, varied)
	}
	if blockers && len(report.Blockers) > 0 {
		blocked := render.NewSection(render.Blocked, report.BlockerHeadline(), report.BlockerLines()...)
		blocked.Role = render.Background
		all = append(all, blocked)
	}
	if _, why := s.judgeCoverage(); why != "" {
		all = append(all, render.NewSection(render.Short, why))
	}
	return all
}
