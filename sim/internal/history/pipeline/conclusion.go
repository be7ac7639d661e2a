package pipeline

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A Conclusion gathers the findings of a pipeline's search, and says how far the user can trust their absence.
//
// A search without findings is no pass if, for example, no sample ever became ready. The summary then says "no verdict",
// names what blocked the operator, and lists the inputs that were guessed.
type Conclusion struct {
	*campaign.Stages
	// ActiveKinds are kinds for which some case has shown the operator's work, whatever the operator did for their samples.
	ActiveKinds []string

	options   *Options
	histories *campaign.Histories
	health    *campaign.Health
	searcher  *campaign.Searcher
	loop      *loop.Loop
}

// Conclude returns the conclusion of a pipeline.
func Conclude(p *Pipeline) *Conclusion {
	return &Conclusion{Stages: p.Stages, options: p.Options, histories: p.Histories, health: &p.FaultFree.Health, searcher: p.Searcher, loop: p.Loop}
}

// Result returns the reports of the search, and the runs for the report files.
func (s *Conclusion) Result() *explore.SessionResult {
	stopped := s.Scope.Interrupted() || s.Clock.Expired
	isComplete := !stopped && !s.narrowed() && len(s.Stubs.MissingCapabilities()) == 0 && len(s.unparsed()) == 0
	reports, runs := s.Triage.Result(isComplete, stopped, s.Settings.Describe)
	return s.withQuestions(&explore.SessionResult{Reports: reports, Runs: explore.NewFirst(runs), Unsaved: s.Triage.Findings.Unsaved})
}

// narrowed reports whether the user has left out some kinds, scenarios or histories.
func (s *Conclusion) narrowed() bool {
	return s.Subject.Selected.IsNarrow() || s.histories.Count != campaign.HistoriesByBudget
}

// Summarize sets the summary of a result: the findings by rank, the coverage, the guesses, and what to do next.
func (s *Conclusion) Summarize(result *explore.SessionResult) {
	summary := finding.Summarize(result.Reports)
	result.Summary, summary.Stopped = summary, explore.StoppedBy(s.Scope.Interrupted() && !s.Clock.Expired, s.Clock.Expired)
	// This drops the sections of single scenarios, which are about checks that the user did not write.
	summary.Sections = slices.Concat(s.CoverageSections(true), s.questionSections(), s.Guesses.Sections(), s.keptEntries(), s.exported())
	summary.Nothing, summary.Remarks = s.verdictWithoutFindings(), s.leftOut()
	if s.Stubs.MissingCapabilities().Contains(capability.QueueTracing) {
		summary.Remarks = append(summary.Remarks, "back-off could not be tested")
	}
	s.recordCoverage(&result.Planned)
	summary.Condensed = s.gaps(len(summary.Findings) > 0)
	if fresh, _, _ := summary.Counts(); fresh == 0 || s.Settings.UpdateBaseline {
		summary.Next = []string{s.stepWithoutNewFindings(summary)}
		return
	}
	summary.SuggestReplay(true)
	s.SuggestKeeping(result)
	if s.Settings.Baseline != "" {
		summary.Next = append(summary.Next, "fix the new findings, or accept them with --update-baseline")
	} else if s.Subject.Tree == nil {
		summary.Next = append(summary.Next, suggestInit)
	}
}

// SuggestKeeping tells the user how to keep the findings as regression tests, or how to run those tests.
func (s *Conclusion) SuggestKeeping(result *explore.SessionResult) {
	s.suggestKeep(result)
	if s.Settings.Saves {
		s.reportSaved(result)
	} else {
		s.suggestKeptTest(result)
	}
}

// reportSaved says where --save has put the findings, because the user has named no folder.
func (s *Conclusion) reportSaved(result *explore.SessionResult) {
	isSaved := func(f finding.Finding) bool { return f.File != "" }
	if slices.ContainsFunc(result.Reports, func(r *finding.Report) bool { return slices.ContainsFunc(r.Findings, isSaved) }) {
		text := "the findings; to replay them: " + s.Folders.ReplayCommand(s.Folders.Found)
		result.Summary.Sections = append(result.Summary.Sections, render.Section{Label: "saved", Text: text, Role: render.Outcome})
	}
}

// suggestKeep adds the flag that keeps new findings to the summary, unless they are kept.
func (s *Conclusion) suggestKeep(result *explore.SessionResult) {
	if s.Folders.Found != "" || !slices.ContainsFunc(result.Reports, hasUnkeptFinding) {
		return
	}
	flag := "--save"
	if bundle.Containing(s.Subject.Operator.Dir) != nil { // there is no checkout to write to
		flag = "--out DIR"
	}
	result.Summary.Next = append(result.Summary.Next, "add "+flag+" to keep each finding as a regression test")
}

// suggestKeptTest adds the command that runs the kept findings to the summary, if vmreplay run alone does not start
// the operator as the search did.
func (s *Conclusion) suggestKeptTest(result *explore.SessionResult) {
	if s.Folders.Found == "" || s.Subject.Installing || s.Subject.ProjectIsCurrent() || len(result.Summary.Findings) == 0 {
		return
	}
	text := s.Folders.ReplayCommand(s.Folders.Found) + " runs the kept regression tests"
	if s.Folders.Found == s.Settings.Out { // that folder has other files too
		text = s.Folders.ReplayCommand("FILE") + " runs a regression test of " + s.Folders.Found
	}
	if s.Subject.Tree != nil {
		text += "; without --trees, the operator starts as " + s.Subject.Project.Path + " says, and they may pass"
	}
	result.Summary.Next = append(result.Summary.Next, text)
}

func hasUnkeptFinding(r *finding.Report) bool {
	return slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Known == nil && f.Doubt == "" && f.File == "" })
}

// keptEntries names the baseline entries that were not found by a search which cannot call them gone.
func (s *Conclusion) keptEntries() []render.Section {
	var ids []string
	for _, k := range s.Triage.Findings.Baseline {
		if k.Scenario == "" && !s.Triage.Findings.Found(k) {
			ids = append(ids, k.ID)
		}
	}
	if len(ids) == 0 || !s.narrowed() {
		return nil
	}
	text := render.Listed(ids) + " in the baseline, though not found: only a search without --kind, --scenario and --histories calls an entry gone"
	return []render.Section{render.NewSection(render.Kept, text)}
}

// exported says where the scenarios were saved, and how to run them.
func (s *Conclusion) exported() []render.Section {
	if len(s.Folders.Exported) == 0 {
		return nil
	}
	dir := workspace.ScenariosIn(s.Folders.Keep)
	section := render.NewSection(render.Wrote, "the scenarios to "+dir+"; to run them:", s.Folders.ReplayCommand(dir))
	section.Brief, section.Role = "the scenarios to "+dir, render.Background
	return []render.Section{section}
}
