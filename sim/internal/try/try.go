// Package try runs one invocation of "vmreplay try" or "vmreplay init". It discovers the operator,
// generates histories and runs them without faults, searches some of them for faults, and collects the
// findings. It prints nothing itself.
package try

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/revision"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/search"
)

// DefaultBudget is the number of schedules per scenario.
const DefaultBudget = 200

// maxDelay bounds injected delays. After half a minute, many controllers deliberately stop waiting
// for their caches.
const maxDelay = 20 * time.Second

// Options configure one invocation.
type Options struct {
	// Dir is the operator's repository, or the folder of its main package.
	Dir    string
	Choice discover.Options
	// Keep is the folder in which generated scenarios and findings are saved, or "".
	Keep string
	// RBAC is RBACAuto, RBACOn or RBACOff; "" means RBACAuto.
	RBAC string
	// UnusedPermissions makes Run list the permissions of the roles that no run used.
	UnusedPermissions bool
	Cover             CoverageOptions
	Upgrade           UpgradeOptions
	// Write makes Run add the stubs that it proposes to the project file.
	Write bool
	// Search holds the budget, the baseline and the other settings that try shares with explore.
	// The caller has prepared it.
	Search *explore.Session
	// BuildProgress receives messages about slow builds. It may be nil.
	BuildProgress io.Writer
	// OnNotice is called for each step, and OnFinding with the text of each finding as it is found.
	OnNotice  func(Notice)
	OnFinding func(text string)

	// intercept, if set, is called with each new finding and its scenario, which is nil if it cannot be rendered. If
	// it returns true, the finding is neither saved nor announced.
	intercept func(f *search.Finding, scenario []byte) bool
	// clock applies Search.For to all sessions of the command. The first session creates it.
	clock *clock
	// shards is nil unless the search is sharded.
	shards *shardState
	// guide, if set, limits the findings to the failure of a bug report.
	guide *guide
}

// A session is the state of one invocation.
type session struct {
	*Options
	ctx      context.Context
	operator *discover.Operator
	project  *project.File
	// tree is the project's entry for the operator, or nil.
	tree *project.Tree
	// overridden reports that this entry changes the pod that the installation gives the operator.
	overridden bool
	// installing reports that this is init: nothing is searched, and the project file is written.
	installing bool
	files      workspace
	source     plan.SharedTree
	findings   collector
	rbac       rbacState
	history    historyState
	ahead      aheadState
	guesses    []Guess
	coverage   coverageState
	supplies   supplyState
	choices    choiceState
	focus      focus

	// observe, if set, is called with the run of each generated history.
	observe func(*workload.Scenario, *sim.Result)

	// searcher is Options.Search with the settings of try.
	searcher explore.Session
	budget   int

	started      bool // a run has passed, so every process can start
	kindsChecked bool // samples of kinds that the operator never reads have been skipped
	skipped      map[*discover.Sample]bool
	idle         map[*discover.Sample]bool // samples for which the operator writes nothing
	distrusted   map[*discover.Sample]bool // samples whose run without faults ends in a wrong state
	noticed      map[any]bool              // keys of the notices that are shown only once
	unanswered   bool                      // the operator called something that no stub answers
}

// Run searches the operator until ctx ends. What was found until then is returned.
func Run(ctx context.Context, o *Options) (*explore.Result, error) {
	if err := o.Cover.check(); err != nil {
		return nil, err
	}
	s, err := openBest(ctx, o, "")
	if err != nil {
		return nil, err
	}
	defer s.close()
	if err := errors.Join(s.checkStubsFile(), s.useShards()); err != nil {
		return nil, err
	}
	repository, release, err := s.upgradeSource()
	if err != nil {
		return nil, err
	}
	if err = s.searchAndUpgrade(repository, release); err == nil {
		err = s.runProject()
	}
	if ctx.Err() != nil { // the signal may have killed a build too, which is not an error
		err = nil
	}
	if err != nil {
		return nil, errors.Join(err, s.searcher.Close(false))
	}
	s.clock.until(s.clock.limit, func() { s.coverageReport() }, s)
	result := s.result()
	s.addCoverage(result)
	result.Unsaved = errors.Join(result.Unsaved, s.searcher.Close(ctx.Err() == nil || o.Search.Out == ""))
	s.reportMemory("the shards")
	s.reportHistories()
	s.reportUnused()
	s.summarize(result)
	return result, nil
}

// searchAndUpgrade runs the generated scenarios and the upgrade test. With a time limit the search may never finish, so
// the upgrade test then comes as soon as the samples are chosen.
func (s *session) searchAndUpgrade(repository *revision.Repository, release revision.Revision) error {
	limit := s.clock.limit
	if limit == 0 {
		err := s.runGenerated(0)
		if err == nil {
			s.upgradeFrom(repository, release)
		}
		return err
	}
	end := limit - limit/summaryShare
	if s.hasProjectFiles() {
		end -= limit / projectShare
	}
	created, err := s.createSamples(end)
	if err != nil {
		return err
	}
	s.upgradeFrom(repository, release)
	return s.searchCreated(created, end)
}

// interrupted reports whether a signal has stopped the session, or the time limit its current work.
func (s *session) interrupted() bool { return s.ctx.Err() != nil }

func (s *session) close() {
	s.ahead.stop()
	s.source.Close()
	_ = os.RemoveAll(s.files.temp) // a leftover temporary folder does not change the result
}

// configureSearch derives the searcher from the user's settings. The collector applies the
// baseline, because one finding may span several scenarios.
func (s *session) configureSearch() {
	s.searcher, s.budget = *s.Search, s.Search.Options.Budget
	s.findings.baseline = s.Search.Options.Baseline
	s.searcher.Options = search.Options{Depth: search.DefaultDepth, Longest: maxDelay, Regression: true}
	s.searcher.Seed, s.searcher.Bound, s.searcher.For = max(s.Search.Seed, 1), explore.OperatorBound, 0 // the time limit is for all scenarios together
	if s.searcher.Out == "" {                                                                           // the second pass continues from the journals of the first
		s.searcher.Out = s.files.temp
	}
}
