package search

import (
	_ "embed"
	"encoding/json"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Report is what a search did and found. Nothing in it depends on the machine.
type Report struct {
	Scenario string `json:"scenario"`
	Path     string `json:"path"`
	Variant  string `json:"variant"`
	// Sample is the file of the sample from which try generated the scenario.
	Sample string `json:"sample,omitempty"`
	// Flags is what a command needs besides to play this in a source tree.
	Flags string `json:"flags,omitempty"`
	// Module is the folder that the files of the code are in.
	Module string `json:"module,omitempty"`
	Seed   uint64 `json:"seed"`
	Budget int    `json:"budget"`
	Depth  int    `json:"depth"`
	// Bound is how long after everything was healed all had to be right.
	Bound string `json:"bound"`
	// Shards are the parts of the whole that this report is of, from 1 to Of.
	Shards []int `json:"shards"`
	Of     int   `json:"of"`
	// Interrupted says that the search ended before its budget was used.
	Interrupted bool `json:"interrupted"`

	Schedules Counts `json:"schedules"`
	Pairs     Pruned `json:"pairs"`
	PCT       PCT    `json:"pct"`
	// Unapplied is in how many runs a fault found nothing to change, and
	// NeverApplied are the single faults that did so.
	Unapplied    int      `json:"unapplied"`
	NeverApplied []string `json:"neverApplied"`
	// Unplayed is in how many runs an event of the timeline failed or never
	// happened, with nothing else wrong.
	Unplayed int `json:"unplayed"`

	Coverage Coverage  `json:"coverage"`
	Findings []Finding `json:"findings"`
	// Gone are the causes of a baseline that were not found any more. Missed are those that
	// were not found, and another shard or a larger budget still may.
	Gone      []Known     `json:"gone,omitempty"`
	Missed    []Known     `json:"missed,omitempty"`
	NoVerdict []NoVerdict `json:"noVerdict"`
}

// Counts are how many schedules were played, by phase.
type Counts struct {
	Written  int `json:"written"`
	Together int `json:"together"` // of many faults of one sort
	Singles  int `json:"singles"`
	Pairs    int `json:"pairs"`
	PCT      int `json:"pct"`
	Random   int `json:"random"`
	Red      int `json:"red"` // of all of them
}

// Total is the number of all schedules.
func (c Counts) Total() int { return c.Written + c.Together + c.Singles + c.Pairs + c.PCT + c.Random }

// Pruned is what became of the pairs of single faults.
type Pruned struct {
	All         int `json:"all"`
	SameOrder   int `json:"sameOrder"`
	Independent int `json:"independent"`
	Exclusive   int `json:"exclusive"`
	Kept        int `json:"kept"`
}

// Coverage is what was reached.
type Coverage struct {
	// Points are the decisions of the written order, and Perturbed those of them
	// at which a fault applied.
	Points          int      `json:"points"`
	Perturbed       int      `json:"perturbed"`
	PerturbedPoints []string `json:"perturbedPoints"`
	// Decisions are the kinds of decision of all orders, Rules the deliveries that
	// enqueued something, States the phases of objects.
	Decisions []string `json:"decisions"`
	Rules     []string `json:"rules"`
	States    []string `json:"states"`
	// Judged are the checks that were put to the test, NeverJudged those that were
	// not: what they count from never came.
	Judged      []string `json:"judged"`
	NeverJudged []string `json:"neverJudged"`
	// NeverReached are the conditions that should be true sometimes, and were in no
	// run.
	NeverReached []string `json:"neverReached"`
}

// A Finding is one cause for which runs fail, with its smallest schedule.
type Finding struct {
	ID    string `json:"id"`
	Cause Cause  `json:"cause"`
	// Runs is how many schedules failed for it, First the number of the first.
	Runs  int `json:"runs"`
	First int `json:"first"`
	// Schedule is the shrunk one, in words what it does, and what came of it.
	Schedule fault.Schedule `json:"schedule"`
	Story    []string       `json:"story"`
	Message  string         `json:"message"`
	// Why tells in plain sentences what the run does otherwise than one that passes.
	Why []string `json:"why"`
	// Code is where in the code under test to look.
	Code Code `json:"code"`
	// Known is what a baseline says of it; nil for one that is new.
	Known *Known `json:"known,omitempty"`
	// KnownUnder is another scenario for which a baseline has a cause that is new in this one.
	KnownUnder string `json:"knownUnder,omitempty"`
	// Dropped are the names of the timeline's events that the finding does not
	// need, Until the shorter length of the run.
	Dropped []string `json:"dropped,omitempty"`
	Until   string   `json:"until"`
	// File is the scenario that was written, if one was.
	File string `json:"file,omitempty"`
	// Replay is the command that replays the finding, if it is not the default for File.
	Replay string `json:"replay,omitempty"`
	// Notes are assumptions that the finding depends on.
	Notes []string `json:"notes,omitempty"`

	difference Difference // from its neighbour
	reduced    reduction
	hash       uint64
}

// A NoVerdict is a run that is hung or nondeterministic.
type NoVerdict struct {
	Number   int            `json:"number"`
	Status   string         `json:"status" yaml:"status"`
	Detail   string         `json:"detail"`
	Schedule fault.Schedule `json:"schedule"`
}

// Story is what was done to the run, in words.
func (n *NoVerdict) Story() []string { return stories(n.Schedule) }

//go:embed report.schema.json
var reportSchema []byte

// JSONSchema is the JSON schema of a list of reports, as the command writes it. What
// a schedule may hold is what stories may write.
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
		panic("search: its own schema is no JSON: " + err.Error())
	}
	schema.Definitions["fault"] = fault.Entry(nil, &engine.Fault{}).Schema()
	text, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		panic("search: a schema became no JSON: " + err.Error())
	}
	return append(text, '\n')
}
