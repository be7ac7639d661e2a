package faults

import (
	_ "embed"
	"encoding/json"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Report describes what a search did and found. Nothing in it depends on the machine.
type Report struct {
	Scenario string `json:"scenario"`
	Path     string `json:"path"`
	Variant  string `json:"variant"`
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
	// Shards lists the shards that this report covers, numbered from 1 to Of.
	Shards []int `json:"shards"`
	Of     int   `json:"of"`
	// Interrupted is true if the search ended before it used its budget.
	Interrupted bool `json:"interrupted"`
	// Unfinished names the checks that failed, but whose analysis was abandoned when the search ended.
	Unfinished []string `json:"unfinished,omitempty"`

	Schedules Counts `json:"schedules"`
	Pairs     Pruned `json:"pairs"`
	PCT       PCT    `json:"pct"`
	// Skipped counts the single faults that the search left out as redundant.
	Skipped Skipped `json:"skipped,omitzero"`
	// Unapplied is the number of runs in which a fault had no effect. NeverApplied lists the single
	// faults that had none.
	Unapplied    int      `json:"unapplied"`
	NeverApplied []string `json:"neverApplied"`
	// Unplayed is the number of runs whose only problem was a timeline event that failed or never
	// happened, or a loop that only a late event of an owner's deletion sustained.
	Unplayed int `json:"unplayed"`

	Coverage Coverage  `json:"coverage"`
	Findings []Finding `json:"findings"`
	// Exercised says how much of the operator all scenarios together exercised. Only the first
	// report of try has it.
	Exercised *coverage.Report `json:"exercised,omitempty"`
	// Gone lists the baseline file's entries that the search no longer finds. Missed lists those
	// that it did not find, but that another shard or a larger budget still may.
	Gone      []Known     `json:"gone,omitempty"`
	Missed    []Known     `json:"missed,omitempty"`
	NoVerdict []NoVerdict `json:"noVerdict"`
}

// Counts holds the number of schedules that ran, by phase.
type Counts struct {
	Written  int `json:"written"`
	Together int `json:"together"` // schedules with many faults of one type
	Singles  int `json:"singles"`
	Pairs    int `json:"pairs"`
	PCT      int `json:"pct"`
	Random   int `json:"random"`
	Red      int `json:"red"` // failing schedules, in all phases
}

// Total returns the number of schedules in all phases.
func (c Counts) Total() int { return c.Written + c.Together + c.Singles + c.Pairs + c.PCT + c.Random }

// Pruned counts the pairs of single faults: all of them, those pruned for each reason, and those
// kept.
type Pruned struct {
	All         int `json:"all"`
	SameOrder   int `json:"sameOrder"`
	Independent int `json:"independent"`
	Exclusive   int `json:"exclusive"`
	Kept        int `json:"kept"`
}

// Skipped counts the single faults that a search did not try because they are redundant, by reason.
type Skipped struct {
	// Of is the number of all single faults.
	Of        int `json:"of"`
	Shared    int `json:"shared"`    // in a prefix that is searched in another scenario
	Unread    int `json:"unread"`    // delays of an event during which the process does nothing
	NoOp      int `json:"noOp"`      // on a write that changes nothing
	SameState int `json:"sameState"` // like an earlier fault, from the same state
}

// Coverage describes what a search exercised.
type Coverage struct {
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
	// NeverReached lists the "sometimes" conditions that were true in no run.
	NeverReached []string `json:"neverReached"`
}

// A Finding is one cause of failing runs, with its smallest schedule.
type Finding struct {
	ID    string `json:"id"`
	Cause Cause  `json:"cause"`
	// Runs is the number of schedules that failed for this cause, and First is the number of the
	// first one.
	Runs  int `json:"runs"`
	First int `json:"first"`
	// Schedule is the shrunk list of faults, Story describes each of them, and Message is the
	// message of the failed check.
	Schedule fault.Schedule `json:"schedule"`
	Story    []string       `json:"story"`
	Message  string         `json:"message"`
	// Healing says how long the failure lasts, if the check is about a state.
	Healing healing.Healing `json:"healing,omitzero"`
	// Why explains in sentences how the failing run differs from a passing one.
	Why []string `json:"why"`
	// Code lists the places in the code under test to look at.
	Code Code `json:"code"`
	// Known is the baseline entry that accepts the finding, or nil if the finding is new.
	Known *Known `json:"known,omitempty"`
	// KnownUnder names another scenario for which the baseline file accepts this cause.
	KnownUnder string `json:"knownUnder,omitempty"`
	// Dropped names the timeline events that the finding does not need, and Until is the shortened
	// length of the run.
	Dropped []string `json:"dropped,omitempty"`
	Until   string   `json:"until"`
	// File is the path of the saved scenario, if one was saved.
	File string `json:"file,omitempty"`
	// Replay is the command that replays the finding, if it is not the default for File.
	Replay string `json:"replay,omitempty"`
	// Notes are assumptions that the finding depends on.
	Notes []string `json:"notes,omitempty"`
	// Consequence is the worst that was observed of the finding's failures, or zero. Graded also works without it.
	Consequence Consequence `json:"consequence,omitempty"`
	// Rank orders the findings of one consequence by how long their effect lasts. A greater rank is worse.
	Rank Rank `json:"rank,omitempty"`
	// Doubt names what the simulation lacks to prove the finding, such as an absent component or an answer. It is empty
	// for a proven finding. A doubtful finding does not count as new, and Remedy says how to settle the doubt.
	Doubt  string `json:"doubt,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// FormerIDs are the IDs that earlier releases gave to the failures of this finding. A baseline entry
	// with one of them accepts the finding.
	FormerIDs []string `json:"formerIDs,omitempty"`
	// Also lists the other ways to the same bug.
	Also []Way `json:"also,omitempty"`
	// Marked is the one source line to show. Its File is empty if none is known.
	Marked Mark `json:"marked,omitzero"`
	// Account describes the failing run for people.
	Account Account `json:"account,omitzero"`
	// Diagnosis is set while Options.Found is called, unless the search was interrupted.
	Diagnosis *Diagnosis `json:"-"`

	causeID   string // the key of the finding in Search.failures
	mistakeID string // the ID that "vmreplay try" gives the finding
	// formerMistakeID is the mistakeID of release 9a7be061 if that differs, or else "".
	formerMistakeID string
	difference      Difference // how the failing run differs from the most similar passing run
	reduced         reduction
	hash            uint64
}

// A Way is a further failure that has the same cause as a finding.
type Way struct {
	Scenario string `json:"scenario,omitempty"`
	Check    string `json:"check,omitempty"`
	// Trigger describes the user's actions and the faults. It is empty if only Fields are known.
	Trigger []string `json:"trigger,omitempty"`
	// Fields lists further fields, kinds or permissions that the mistake affects.
	Fields []string `json:"fields,omitempty"`
}

// A NoVerdict is an inconclusive run: it hung or was nondeterministic.
type NoVerdict struct {
	Number   int            `json:"number"`
	Status   string         `json:"status" yaml:"status"`
	Detail   string         `json:"detail"`
	Schedule fault.Schedule `json:"schedule"`
}

// Story returns one description for each fault of the run.
func (n *NoVerdict) Story() []string { return rootcause.DescribeFaults(n.Schedule) }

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
