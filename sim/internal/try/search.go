package try

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// searchGenerated searches generated scenarios with a budget each.
func (s *session) searchGenerated(budget int, scenarios ...*workload.Scenario) error {
	for _, sc := range scenarios {
		if s.interrupted() || s.installing || s.replacedByUser(sc) || s.focus.misses[sc] {
			continue
		}
		if s.searcher.Options.BatchesOnly {
			s.history.previewed = append(s.history.previewed, sc)
			if s.isShard() { // it reports nothing, so it has no use for an early finding
				continue
			}
		}
		path, err := s.writeScenario(sc)
		if err != nil {
			return err
		}
		if err := s.search(s.selection(), path, s.newReport(sc), sc, budget); err != nil {
			return err
		}
	}
	return nil
}

// search searches the scenario at path. about identifies it in the reports. sc is nil unless the
// scenario is generated. A second search with a larger budget continues the first.
func (s *session) search(selection plan.Selection, path string, about *search.Report, sc *workload.Scenario, budget int) error {
	e := &s.searcher
	e.Selection, e.Options.Budget, e.Options.Windows = selection, budget, windowsOf(sc)
	reused := s.reuseFor(sc)
	e.Options.Shared, e.Options.Carryover, e.Options.Suspects = reused.shared, reused.failures, s.findings.suspects[about.Scenario]
	e.Options.KnownMistake = s.findings.hasFinding
	e.Options.Ran, s.coverage.own = s.coverBlocks, s.coverage.own || sc == nil
	e.Options.Known = func(c *search.Cause) bool { return s.findings.repeats(about, *c) }
	e.Save = func(running *search.Search, start *explore.Start, f *search.Finding) error {
		identify(f, f.ID)
		if blamed, err := s.blameBaseline(sc, about, f); blamed || err != nil {
			return err
		}
		if sc != nil && f.Diagnosis != nil {
			f.Notes = s.guessNotes(sc, f.Diagnosis.Run)
		}
		if sc != nil && sc.Generated {
			f.Story = append(triggerOf(sc), f.Story...)
		}
		return s.collect(about, f, func(path string) ([]byte, error) { return running.Render(f, start.Source, path) }, running.Verify)
	}
	if s.interrupted() {
		return nil
	}
	starts, done, err := e.Starts([]string{path})
	if err != nil {
		return err
	}
	defer done()
	r, err := e.Search(s.ctx, &starts[0])
	if r == nil {
		return err
	}
	s.findings.unsaved = errors.Join(s.findings.unsaved, err)
	r.Path, r.Sample, r.Flags = about.Path, about.Sample, ""
	s.findings.searched(r)
	for _, check := range r.Unfinished {
		s.findings.leaveUnfinished(r.Scenario, check)
	}
	for i := range r.NoVerdict {
		s.announceInconclusive(r, &r.NoVerdict[i])
	}
	s.findings.entry(r).runs = e.Runs(&starts[0], s.findings.report(r))
	if !e.Options.BatchesOnly {
		s.announceSearch(r)
	}
	return nil
}

func (s *session) announceSearch(r *search.Report) {
	text := fmt.Sprintf("%s: %s, %d failed", r.Scenario, finding.Plural(r.Schedules.Total(), "schedule"), r.Schedules.Red)
	if n := r.Skipped.Total(); n > 0 {
		text += "; skipped " + finding.Plural(n, "redundant fault")
	}
	s.notify(Searched, text)
}

// newReport returns the report of a generated scenario that has only run without faults.
func (s *session) newReport(sc *workload.Scenario) *search.Report {
	path := filepath.Join(scenariosFolder, sc.Name+".yaml")
	if s.files.keep != "" {
		path = filepath.Join(scenariosIn(s.files.keep), sc.Name+".yaml")
	}
	r := s.faultFreeReport(sc.Name, path)
	r.Sample = relative(filepath.Join(s.operator.Dir, cmp.Or(sc.Sample.From, "go.mod")))
	return r
}

// faultFreeReport returns the report of a search that consists of the run without faults.
func (s *session) faultFreeReport(name, path string) *search.Report {
	r := explore.SingleRun(name, path, tree.None, s.searcher.Seed)
	r.Module = sim.SeenFrom(".", cmp.Or(s.module(), s.operator.Dir))
	return r
}

// pageRuns converts a run for the report files, if any were requested.
func (s *session) pageRuns(r *sim.Result) []page.Run {
	if len(s.Search.Reports.Files) == 0 {
		return nil
	}
	run := s.Search.Reports.Run(r)
	run.Replay = "" // it would name a temporary file
	return []page.Run{run}
}
