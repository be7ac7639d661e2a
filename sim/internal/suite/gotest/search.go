package gotest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/report"
)

// Limits say how much a search does.
type Limits struct {
	// For is the time for all suites together, or 0. The other fields are as in races.Options.
	For                   time.Duration
	Budget, Shard, Shards int
}

// Search builds the suites, replays their saved findings, and searches their tests. After a signal it returns what it has.
func Search(ctx context.Context, o Options, l Limits) (*SearchOutcome, error) {
	o.replaysSaved = l.Shard <= 1
	s, built, release, err := buildInSession(ctx, &o)
	if errors.Is(err, errOnlyOrdinary) && !o.Simulate {
		// Only the end of the user's command shows that none of its go test commands has a suite.
		if o.Command != nil {
			say(o.Stderr, "the command runs again to build its ordinary tests for the search; --simulate saves the first run")
		}
		o.impliesSimulation = true
		s, built, release, err = buildInSession(ctx, &o)
	}
	if err != nil {
		return nil, err
	}
	defer release()
	commands, err := load[invocation](s, invocations)
	if err != nil {
		return nil, err
	}
	all, err := s.openLedgers(&o, built)
	if err == nil && o.replaysSaved {
		err = errors.Join(replaySaved(ctx, all), s.noteOutsideSuites(all, commonOmissions(commands)))
	}
	if err != nil {
		return nil, err
	}
	searched, err := searchFor(ctx, &o, l, built)
	if err != nil {
		return nil, err
	}
	for i, r := range searched {
		all[i].addSearch(r, l, ctx.Err() != nil)
	}
	if ctx.Err() == nil && !slices.ContainsFunc(searched, selectsTests) {
		return nil, errors.New("expected a test to search, found none that the filters select and that is not skipped: -list . names the tests, and -ginkgo.dry-run -ginkgo.v -v the specs")
	}
	all[0].noteNotRun((&summary{invocations: commands}).total())
	return conclude(ctx, &o, all), nil
}

func searchFor(ctx context.Context, o *Options, l Limits, built []*races.BuiltSuite) ([]*races.SuiteReport, error) {
	say(o.Stderr, "searching "+render.Plural(len(built), "suite"))
	ctx, release := stop.After(ctx, l.For)
	defer release()
	began := time.Now()
	announce := func(s *races.BuiltSuite, r *races.Race) {
		_ = racefile.Remember(s, r) // the ID works at once; ledger.addRace tries again and reports an error
		say(o.Stderr, fmt.Sprintf("%.0fs: found %s, %s: %s%s", time.Since(began).Seconds(), r.ID, r.ClassText(), titleOf(r), at(r.Failure.Place)))
	}
	return races.Search(ctx, built, races.Options{Run: o.Runner, Jobs: o.Jobs, Budget: l.Budget, Shard: l.Shard, Shards: l.Shards, Found: announce})
}

func selectsTests(r *races.SuiteReport) bool {
	return r.NoVerdict != "" || hasTrials(r) || r.Rounds+len(r.Races)+len(r.Broken)+len(r.Retried)+len(r.Unvaried) > 0
}

// rounds returns how many rounds of the budget belong to the shard.
func (l Limits) rounds() int {
	if l.Shards == 0 {
		return l.Budget
	}
	return (l.Budget + l.Shards - l.Shard) / l.Shards
}

// searchCommand returns the command that repeats a search with a budget.
func (o *Options) searchCommand(budget int) string {
	command := fmt.Sprintf("vmreplay test --budget %d %s", budget, o.repeatFlags())
	if o.Command != nil {
		command += " --"
	}
	for _, word := range slices.Concat(o.Args, o.Command) {
		command += " " + report.Quote(word)
	}
	return command
}
