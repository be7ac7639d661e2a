package finding

import (
	_ "embed"
	"encoding/json"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/util/envdigest"
)

// DefaultBudget covers every single fault of a short scenario, and a few hundred schedules of each
// later phase.
const DefaultBudget = 2000

// DefaultDepth makes a search try pairs of faults too.
const DefaultDepth = 2

// DefaultBound is the default time after the last fault within which the checks must hold.
const DefaultBound = 60 * time.Second

// A Report describes what a search did and found. Nothing in it depends on the machine.
type Report struct {
	Scenario string `json:"scenario"`
	Path     string `json:"path"`
	Variant  string `json:"variant"`
	// Product is the name that headings have in place of the variant, if a pack knows the source tree.
	Product string `json:"-"`
	// Sample is the file of the sample object from which "vmreplay try" generated the scenario.
	Sample string `json:"sample,omitempty"`
	// Flags holds the extra command-line flags that are needed to run the scenario on a source
	// tree.
	Flags string `json:"flags,omitempty"`
	// Module is the directory that source positions are relative to.
	Module string `json:"module,omitempty"`
	Seed   uint64 `json:"seed"`
	Budget int    `json:"budget"`
	Depth  int    `json:"depth"`
	// Bound is the time after the last fault within which the checks had to hold.
	Bound string `json:"bound"`
	// IsBoundStrict reports that the search has not waited beyond Bound for a retry.
	IsBoundStrict bool `json:"-"`
	// Shards lists the shards that this report covers, numbered from 1 to Of.
	Shards []int `json:"shards"`
	Of     int   `json:"of"`
	// Source is a hash of the code and the scenario that one shard has searched. Other reports have none.
	Source string `json:"source,omitempty"`
	// Variables are those that the suite of one shard has read. Other reports have none.
	Variables envdigest.VariableDigests `json:"variables,omitempty"`
	// Interrupted is true if the search ended before it used its budget.
	Interrupted bool `json:"interrupted"`
	// IsRedAsWritten reports that the reason was a failure without any added fault.
	IsRedAsWritten bool `json:"-"`
	// Unfinished is set only in the report of an earlier release. It names the checks whose failures did not become
	// findings, because the search ended first.
	Unfinished []string `json:"unfinished,omitempty"`

	Schedules PhaseCounts `json:"schedules"`
	Pairs     Pruned      `json:"pairs"`
	PCT       PCT         `json:"pct"`
	// Skipped counts the single faults that the search left out as redundant.
	Skipped SkippedFaults `json:"skipped,omitzero"`
	// Unapplied is the number of runs in which a fault had no effect. NeverApplied lists the single
	// faults that had none.
	Unapplied    int      `json:"unapplied"`
	NeverApplied []string `json:"neverApplied"`
	// Unplayed is the number of runs whose only problem was a timeline event that failed or never happened.
	Unplayed int `json:"unplayed"`

	Coverage SearchCoverage `json:"coverage"`
	Findings []Finding      `json:"findings"`
	// Exercised says how much of the operator all scenarios together exercised. Only the first
	// report of try has it.
	Exercised *coverage.Measurement `json:"exercised,omitempty"`
	// Questions name what blocks the kinds that did not get running. Only the first report of try has them.
	Questions []render.Question `json:"questions,omitempty"`
	// Suite is set in the reports of vmreplay test.
	Suite *SuiteDetails `json:"suite,omitempty"`
	// Gone lists the baseline file's entries that the search no longer finds. Missed lists those
	// that it did not find, but that another shard or a larger budget still may.
	Gone      []Known     `json:"gone,omitempty"`
	Missed    []Known     `json:"missed,omitempty"`
	NoVerdict []NoVerdict `json:"noVerdict"`
	// Objections say why the exit code of the command was not 0. Only the first report has them.
	Objections []Objection `json:"objections,omitempty"`
}

// An Objection is planned work that has not passed, such as a new finding or a minimum of coverage.
type Objection struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Result string `json:"result"`
	Reason string `json:"reason"`
}

// PhaseCounts holds the number of schedules that ran, by phase.
type PhaseCounts struct {
	Written   int `json:"written"`
	Together  int `json:"together"`            // schedules with many faults of one type
	Predicted int `json:"predicted,omitempty"` // schedules that aim at one order of two operations
	Singles   int `json:"singles"`
	Pairs     int `json:"pairs"`
	PCT       int `json:"pct"`
	Random    int `json:"random"`
	Red       int `json:"red"` // failing schedules, in all phases
}

// Total returns the number of schedules in all phases.
func (c PhaseCounts) Total() int {
	return c.Written + c.Together + c.Predicted + c.Singles + c.Pairs + c.PCT + c.Random
}

// Pruned counts the pairs of single faults: all of them, those pruned for each reason, and those
// kept.
type Pruned struct {
	All         int `json:"all"`
	SameOrder   int `json:"sameOrder"`
	Independent int `json:"independent"`
	Exclusive   int `json:"exclusive"`
	Kept        int `json:"kept"`
}

// SkippedFaults counts the single faults that a search did not try because they are redundant, by reason.
type SkippedFaults struct {
	// Of is the number of all single faults.
	Of        int `json:"of"`
	Shared    int `json:"shared"`    // in a prefix that is searched in another scenario
	Unread    int `json:"unread"`    // delays of an event during which the process does nothing
	NoOp      int `json:"noOp"`      // on a write that changes nothing
	SameState int `json:"sameState"` // like an earlier fault, from the same state
}

// Total returns the number of skipped faults.
func (s SkippedFaults) Total() int { return s.Shared + s.Unread + s.NoOp + s.SameState }

// PCT holds the parameters from which PCT schedules are generated.
type PCT struct {
	Threads   int `json:"threads"`   // n: the number of watches and processes that get a priority
	Decisions int `json:"decisions"` // k: the number of decision points in the run without faults
	Depth     int `json:"depth"`     // d: the number of ordering constraints that a bug may need
	// Probability is the lower bound 1/(n k^(d-1)) on the chance that one schedule hits a bug that
	// needs d ordering constraints, provided that delays can produce that order.
	Probability float64 `json:"probability"`
}

// SearchCoverage describes what a search exercised.
type SearchCoverage struct {
	// Points is the number of decision points in the run without faults, and Perturbed the number at
	// which a fault took effect.
	Points          int      `json:"points"`
	Perturbed       int      `json:"perturbed"`
	PerturbedPoints []string `json:"perturbedPoints"`
	// Decisions lists the names of the decision points in all runs, Rules the types of watch event
	// that enqueued a key, and States the phases that objects reached.
	Decisions []string `json:"decisions"`
	Rules     []string `json:"rules"`
	States    []string `json:"states"`
	// Judged lists the checks that some run evaluated. NeverJudged lists the others, whose
	// precondition never held.
	Judged      []string `json:"judged"`
	NeverJudged []string `json:"neverJudged"`
	// NeverReached lists the "sometimes" conditions that were true in no run, except those with allowAbsent.
	NeverReached []string `json:"neverReached"`
	// Supplied lists the checks whose premise only a run with faults has had, such as a failed reconcile for retriesBackOff.
	Supplied []string `json:"-"`
}

// A NoVerdict is an inconclusive run: it hung or was nondeterministic.
type NoVerdict struct {
	Number   int            `json:"number"`
	Status   string         `json:"status" yaml:"status"`
	Detail   string         `json:"detail"`
	Schedule fault.Schedule `json:"schedule"`
}

// Narrative returns one description for each fault of the run.
func (n *NoVerdict) Narrative() []string { return cause.DescribeFaults(n.Schedule) }

//go:embed report.schema.json
var reportSchema []byte

// JSONSchema returns the JSON schema of the list of reports that the command writes. Faults have
// the same schema as in scenario files.
func JSONSchema() []byte {
	var schema struct {
		Schema      string         `json:"$schema"`
		Title       string         `json:"title"`
		Description string         `json:"description"`
		Type        string         `json:"type"`
		Items       any            `json:"items"`
		Definitions map[string]any `json:"definitions"`
	}
	if err := json.Unmarshal(reportSchema, &schema); err != nil {
		panic("search: the embedded report schema is not valid JSON: " + err.Error())
	}
	schema.Definitions["fault"] = fault.Entry(nil, &engine.Fault{}).Schema()
	text, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		panic("search: encoding the report schema: " + err.Error())
	}
	return append(text, '\n')
}
