package gotest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/summary"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// Search builds the suites, replays their saved findings, and searches their tests. After a signal it returns what it has.
func Search(ctx context.Context, o Options, l findings.Limits) (*summary.SearchText, error) {
	s, release, err := BeginSearch(ctx, o, l, o.Args)
	if err != nil {
		return nil, err
	}
	defer release()
	searched, err := s.Run(ctx, s.Suites, nil)
	if err != nil {
		return nil, err
	}
	return s.Conclude(ctx, searched), nil
}

// A BuiltSearch is a search whose suites are built. Search shows the order of its steps.
type BuiltSearch struct {
	// Suites holds the suites of the command. Collectors has one for each, and then those that only replay saved findings.
	Suites     []*suite.BuiltSuite
	Collectors []*findings.SuiteCollector
	// NotRun has the packages that Conclude names as left out.
	NotRun session.GoTestRecord
	// Bases is that of search.Options.
	Bases map[*suite.BuiltSuite]races.BaseFilter

	options Options
	limits  findings.Limits
	took    time.Duration
}

// BeginSearch builds the suites, and replays their saved findings. args are o.Args, or those with fewer packages.
func BeginSearch(ctx context.Context, o Options, l findings.Limits, args []string) (_ *BuiltSearch, release func(), _ error) {
	o.ReplaysSaved = l.Shard <= 1
	build := o.Options
	build.Args = args
	built, release, err := launch.BuildInSession(ctx, &build)
	if errors.Is(err, launch.ErrOnlyOrdinary) && !o.Simulate {
		// Only the end of the user's command shows that none of its go test commands has a suite.
		if o.Command != nil {
			console.Say(o.Stderr, "the command runs again to build its ordinary tests for the search; --simulate saves the first run")
		}
		build.ImpliesSimulation = true
		built, release, err = launch.BuildInSession(ctx, &build)
	}
	if err != nil {
		return nil, nil, err
	}
	s := &BuiltSearch{Suites: built.Suites, options: o, limits: l, NotRun: built.Total}
	if err := s.openCollectors(ctx, built); err != nil {
		release()
		return nil, nil, err
	}
	return s, release, nil
}

func (s *BuiltSearch) openCollectors(ctx context.Context, built *launch.BuiltSession) error {
	all, err := findings.Open(&s.options.Judging, built.Session, built.Suites)
	if err != nil {
		return err
	}
	s.Collectors = all
	findings.RecordShard(all[:len(built.Suites)], s.limits)
	if built.Gap != "" {
		all[0].NoteGap(built.Gap)
	}
	if !s.options.ReplaysSaved {
		return nil
	}
	return errors.Join(findings.ReplaySaved(ctx, all), findings.NoteOutsideSuites(built.Session, all, built.Total.Omissions))
}

// ChangePlans limit a search to the plans of a change.
type ChangePlans struct {
	Changes map[*suite.BuiltSuite]*races.Change
	// Ledgers holds what earlier commands have tried of those plans. It may be nil.
	Ledgers map[*suite.BuiltSuite]*memory.SearchMemory
}

// Run searches targets, which has an entry for each of s.Suites: that suite, or nil to leave it out. The reports have the same
// positions. plans is nil for a search without a change.
func (s *BuiltSearch) Run(ctx context.Context, targets []*suite.BuiltSuite, plans *ChangePlans) ([]*races.SuiteReport, error) {
	var positions []int
	var chosen []*suite.BuiltSuite
	for i, target := range targets {
		if target != nil {
			s.Collectors[i].PlanSearch()
			positions = append(positions, i)
			chosen = append(chosen, target)
		}
	}
	reports := make([]*races.SuiteReport, len(targets))
	if len(chosen) == 0 {
		return reports, nil
	}
	began := time.Now()
	console.Say(s.options.Stderr, "searching "+render.Plural(len(chosen), "suite"))
	searched, err := s.searchFor(ctx, s.limits, chosen, plans)
	s.took = time.Since(began)
	if err == nil && ctx.Err() == nil && !slices.ContainsFunc(searched, selectsTests) {
		err = nothingToSearch(chosen)
	}
	for i, r := range searched {
		reports[positions[i]] = r
	}
	return reports, err
}

// RunFurther searches some suites once more, with other limits and without a change. Its reports are not part of the outcome.
func (s *BuiltSearch) RunFurther(ctx context.Context, suites []*suite.BuiltSuite, l findings.Limits) ([]*races.SuiteReport, error) {
	return s.searchFor(ctx, l, suites, nil)
}

// Conclude returns the outcome of the reports of Run.
func (s *BuiltSearch) Conclude(ctx context.Context, reports []*races.SuiteReport) *summary.SearchText {
	for i, r := range reports {
		if r == nil {
			continue
		}
		s.Collectors[i].AddSearch(r, s.limits, ctx.Err() != nil, s.options.searchCommand)
		s.Collectors[i].RecordVariables(r.ReadVariables, s.limits)
		sayYields(&s.options, r)
		s.Collectors[i].RecordDuration(s.took, s.limits)
	}
	s.Collectors[0].NoteNotRun(s.NotRun)
	return summary.OfSearch(findings.Conclude(ctx, &s.options.Judging, s.Collectors))
}

// nothingToSearch names the filters, because a Makefile or a variable may have added some that the user has not typed.
func nothingToSearch(suites []*suite.BuiltSuite) error {
	var filters []string
	for _, s := range suites {
		for _, filter := range s.Filters() {
			if !slices.Contains(filters, filter) {
				filters = append(filters, filter)
			}
		}
	}
	if len(filters) == 0 {
		return errors.New("expected a test to search, found none that is not skipped: -v prints why a test is skipped")
	}
	return fmt.Errorf("expected a test to search, found none that %s selects and that is not skipped: "+
		"-list . names the tests, and -ginkgo.dry-run -ginkgo.v -v the specs", strings.Join(filters, " with "))
}

// sayYields prints how a search has divided its time, if the user has asked for details. It uses standard error, so that two
// searches with one budget have the same standard output.
func sayYields(o *Options, r *races.SuiteReport) {
	if !o.Layout.Verbose || len(r.Yields) == 0 {
		return
	}
	var clauses []string
	for _, kind := range slices.Sorted(maps.Keys(r.Yields)) {
		y := r.Yields[kind]
		clause := fmt.Sprintf("%s %.1fs in %s", kind, y.Took.Seconds(), render.Plural(y.Runs, "run"))
		if y.Findings > 0 {
			clause += " for " + render.Plural(y.Findings, "finding")
		}
		clauses = append(clauses, clause)
	}
	console.Say(o.Stderr, "time of "+r.Suite.Package()+": "+strings.Join(clauses, ", "))
}

// Merge returns the outcome of the merged reports of shards.
func Merge(ctx context.Context, j findings.Judging, reports []*finding.Report) (*summary.SearchText, error) {
	out, err := findings.Merge(ctx, j, reports)
	if err != nil {
		return nil, err
	}
	return summary.OfSearch(out), nil
}

func (s *BuiltSearch) searchFor(ctx context.Context, l findings.Limits, built []*suite.BuiltSuite, plans *ChangePlans) ([]*races.SuiteReport, error) {
	o := &s.options
	ctx, release := stop.WithOvertime(ctx, l.For)
	defer release()
	began := time.Now()
	announce := func(of *suite.BuiltSuite, r *races.Race) {
		_ = racefile.Remember(of, r) // the ID works at once; the collector tries again and reports an error
		console.Say(o.Stderr, fmt.Sprintf("%.0fs: %s", time.Since(began).Seconds(), findings.Announcement(r)))
	}
	settings := search.Options{Run: o.Runner, Jobs: o.Jobs, Budget: l.Budget, Shard: l.Shard, Shards: l.Shards, Probes: l.Probes, Found: announce}
	settings.KeepsFailures = o.Base != ""
	settings.Bases = s.Bases
	if l.For > 0 {
		settings.Deadline = began.Add(l.For)
	}
	switch {
	case plans != nil:
		settings.Changes = plans.Changes
		settings.Memories = plans.Ledgers
		settings.Progress = newPlanProgress(o.Stderr, o.Jobs).note
	case l.Budget == 0:
		var save func()
		settings.Memories, save = openMemories(o, built)
		defer save()
	}
	return search.Run(ctx, built, settings)
}

func selectsTests(r *races.SuiteReport) bool {
	if r.NoVerdict != "" || len(r.Races)+len(r.Broken)+len(r.Retried)+len(r.TooSlow) > 0 {
		return true
	}
	hasPassingTests := findings.HasTrials(r) || r.Rounds+len(r.Unvaried) > 0 || r.ChangePlan != nil
	return hasPassingTests && !r.OnlyParents
}

// searchCommand returns the command for a search of all shards with other limits.
func (o *Options) searchCommand(l findings.Limits) string {
	command := "vmreplay test "
	switch {
	case l.Budget > 0:
		command += fmt.Sprintf("--budget %d ", l.Budget)
	case l.For > 0:
		command += fmt.Sprintf("--for %v ", l.For)
	}
	command += o.repeatFlags()
	if o.Base != "" {
		command += " --base " + shellword.Quote(o.Base)
	}
	if l.Probes {
		command += " --probes"
	}
	if o.Command != nil {
		command += " --"
	}
	for _, word := range slices.Concat(o.Args, o.Command) {
		command += " " + shellword.Quote(word)
	}
	return command
}
