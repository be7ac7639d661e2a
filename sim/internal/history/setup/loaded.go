package setup

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
)

// CaseSettings holds the settings that all runs of a command share.
type CaseSettings struct {
	// T is needed only to create synctest bubbles.
	T *testing.T
	// Reports says what the report files need from a run.
	Reports *replay.Reports
	// Seed is the first seed of each scenario.
	Seed uint64
	// NeedsStacks makes the runs of scenarios and histories record call stacks. reproduce looks for requests from
	// the functions that a bug report names.
	NeedsStacks bool
	// ListsGrants makes runs record the permissions that their requests use.
	ListsGrants bool
	// Memory is nil unless the search is sharded, or is that of the base of diff.
	Memory *Memory
}

// A Loaded is a scenario whose file has been read and whose programs are built. It implements loop.World. The programs
// belong to the shared tree of the selection that it was loaded with.
//
// A Loaded holds all that a run depends on: the scenario with its sample and guesses, the CRDs, the installation and the
// programs. It is immutable, so workers can run it while preparation goes on to the next guess.
type Loaded struct {
	Scenario *run.LoadedScenario
	// References caches the reference runs of the oracles. It may be nil.
	References *oracle.References

	runner CaseSettings
	plan   *scenariofiles.Plan
	// key is nil unless the Memory holds the runs. temp is then the name of the folder with the scenario's files.
	key  *shard.RunKey
	temp string
}

// Load loads the scenario at path. Its files may be replaced as soon as Load returns.
func (rn *CaseSettings) Load(selection scenariofiles.Selection, path string) (*Loaded, error) {
	p, err := selection.Plan([]string{path})
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(path)
	return &Loaded{Scenario: p.Cases[0].Scenario.WithText(text), runner: *rn, plan: p}, err
}

// Remember lets the Memory, if there is one, hold the scenario's runs. key identifies the files in the folder temp.
func (l *Loaded) Remember(key shard.RunKey, temp string) {
	if l.runner.Memory != nil {
		l.key, l.temp = &key, filepath.Base(temp)
	}
}

// Plan returns the scenario's only case, and its source trees.
func (l *Loaded) Plan() *scenariofiles.Plan { return l.plan }

// Identify implements loop.World.
func (*Loaded) Identify(*action.History) string { return "" }

// Load implements loop.World. MissingIn reads the digest of the result.
func (l *Loaded) Load(c loop.Case) func() loop.CaseResult {
	o, missing := l.plan.Cases[0].Options(c.Seed), &missingCRDs{source: &l.plan.Cases[0]}
	if c.ForReports {
		o = l.runner.Reports.Options(o)
	}
	o.References, o.Grants, o.Definition = l.References, l.runner.ListsGrants, missing.definition
	return func() loop.CaseResult {
		if l.key != nil {
			return loop.CaseResult{Result: l.runner.Memory.recall(l, o, c), Digest: missing}
		}
		return loop.CaseResult{Result: l.simulate(o, c), Digest: missing}
	}
}

func (l *Loaded) variant() string { return l.plan.Cases[0].Variant }

func (l *Loaded) simulate(o simulator.Options, c loop.Case) *run.Result {
	return simulate.Case(l.runner.T, l.Scenario, l.variant(), o, c)
}
