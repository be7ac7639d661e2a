package loop

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// This file is the order of work of every command. A task only names its place here, and the queue applies the order.

// An Order is a task's place in the queue. Within its class, the lowest Priority goes first, then the lowest Turn, and
// then the case that was asked for first.
type Order struct {
	Class          Class
	Priority, Turn int
}

// InTurn returns the place with another Turn. Scenarios and samples take turns within a place, so that none waits for
// another to finish.
func (o Order) InTurn(turn int) Order {
	o.Turn = turn
	return o
}

// A Class is a type of work that has its own share of a search.
type Class int

// The classes. Of two classes that are equally due, the earlier goes first.
const (
	// First has no share, and goes before all others. It is for work that the others need, such as preparation.
	First Class = iota
	// Analysis shrinks and diagnoses a failure: see T.Analyse.
	Analysis
	// Fields changes every field once, and tests the contracts.
	Fields
	// Actions are the histories that find most for their cost, such as the deletion of a child.
	Actions
	// Worlds supplies and varies the objects that the operator reads.
	Worlds
	// Faults runs schedules, and the runs without faults that they are compared with.
	Faults
	// Upgrades lets the operator take over from its last release.
	Upgrades
	// Histories are all further planned histories.
	Histories
	// Filler is work that never runs out, such as random chains of actions.
	Filler
	classes
)

// shares says how the classes that have cases divide the cost. While the fields get their first pass, and nothing
// fails, the fields have half, the worlds a quarter and the faults an eighth.
var shares = [classes]float64{
	Analysis:  6,  // a minimum: see analysisShare
	Fields:    24, // a field that is ignored or mapped wrongly is the commonest bug
	Actions:   6,  // there are few, so they end early with a small share
	Worlds:    12, // only another world reaches the code behind a read that got nothing
	Faults:    6,  // 40 % beside Histories alone
	Upgrades:  8,  // a few long runs, which must end within the time limit
	Histories: 9,  // only once Fields and Actions have no case: see competes
	Filler:    1,  // any planned work is likelier to find a bug
}

// analysisShare returns the share of Analysis, given the sum of the other shares that compete. An analysis gets a third
// of the cost, or more if few classes compete. Most of its runs depend on the one before, so it can use only one core,
// and with a larger share the other core would wait for it.
func analysisShare(others float64) float64 { return max(shares[Analysis], others/2) }

// competes reports whether a class takes part in the division, if has tells which classes have cases.
func competes(class Class, has func(Class) bool) bool {
	if class == Histories {
		return has(class) && !has(Fields) && !has(Actions)
	}
	return has(class)
}

// historyPlaces lists the histories without faults, from the likeliest to find a bug for its cost to the least likely. An
// earlier row also has the first claim on a Budget, whatever its class. The oracles compare priorities without this
// package, so the constants of action.Priority have the same order, and a test holds that.
var historyPlaces = []historyPlace{
	{action.Uncounted, Actions},      // analyses a failure or follows a bug report, so no budget may leave it out
	{action.Urgent, Actions},         // the creation, which all other histories need, or the confirmation of a suspicion
	{action.Dependencies, Actions},   // an object that the sample needs is missing, as in many first installations
	{action.Deletions, Actions},      // every object is deleted at some time, and one run tests all of its clean-up
	{action.Children, Actions},       // a child or a node changes, which only the right watch notices
	{action.Corrections, Actions},    // the user corrects a value that cannot work, which a stuck operator ignores
	{action.Fields, Fields},          // the first edit of every field
	{action.Contracts, Fields},       // the plans of the oracles, which build on the edits of the fields
	{action.Inputs, Worlds},          // supplies what the operator reads; each new world opens further histories
	{action.Environment, Histories},  // rarer events of the cluster, such as an evicted pod or a second object
	{action.OtherSamples, Histories}, // the other samples of a kind, which share most code with the first
	{action.MoreInputs, Worlds},      // varies the worlds that Inputs has found
	{action.MoreFields, Histories},   // edits alone a field that the first pass has edited in a group
	{action.UndoneInputs, Worlds},    // takes a variation back, which is worth a run once the operator has noticed it
	{action.FieldDetails, Histories}, // further values of a field that has had one edit
	{action.Timings, Histories},      // repeats an action while the operator is busy or down, as the faults also do
	{action.Rare, Histories},         // what users seldom do, or what takes hours of virtual time
	{action.Chains, Filler},          // random chains of actions, which never run out
}

type historyPlace struct {
	priority action.Priority
	class    Class
}

// HistoryPlace returns the place of the histories with a priority.
func HistoryPlace(p action.Priority) Order {
	i := slices.IndexFunc(historyPlaces, func(row historyPlace) bool { return row.priority == p })
	return Order{Class: historyPlaces[i].class, Priority: int(p)}
}

// The places of the scenarios of try, which gives faults to each in rounds. Every scenario gets a short round before any
// gets a longer one, because most findings come early.
var (
	// PackQuick is the quick round of a pack's scenarios, which are known to matter.
	PackQuick = Order{Class: First}
	// NamedRun is the run of a named scenario without faults. The run comes before the histories that could show the
	// same failure, so that the failure keeps the ID that baselines know.
	NamedRun = Order{Class: Actions}
	// CreationSweep reaches every place that a creation writes from in a few runs. All other scenarios begin with a
	// creation, so they would only repeat its failures.
	CreationSweep = Order{Class: Faults, Priority: 0}
	// CreationBatches are the other schedules with many faults, which show most mistakes of a creation.
	CreationBatches = Order{Class: Faults, Priority: 1}
	// OtherSweep reaches the writes that only an edit or a deletion leads to, before any single fault is tried.
	OtherSweep = Order{Class: Faults, Priority: 2}
	// CreationQuick completes the quick round of the creations. The best novel histories and the whole lives of worlds
	// take the next turns, because they reach code that no named scenario does.
	CreationQuick = Order{Class: Faults, Priority: 3}
	// OtherQuick completes the quick round of the other named scenarios.
	OtherQuick = Order{Class: Faults, Priority: 4}
	// DerivedQuick is the quick round of what is derived from scenarios that pass: the scenario with two replicas, and
	// the other novel histories and worlds.
	DerivedQuick = Order{Class: Faults, Priority: 5}
	// IdleQuick is the last quick round, because the operator writes nothing for an idle sample.
	IdleQuick = Order{Class: Faults, Priority: 6}
)

// LaterRound returns the place of a round after the quick one. n counts those rounds from 0.
func LaterRound(n int) Order { return Order{Class: Faults, Priority: IdleQuick.Priority + 1 + n} }

// The places of the search of a suite for races.
var (
	// WantedSuspect is the analysis of the failure that the user has asked to reproduce, which ends the search.
	WantedSuspect = Order{Class: Analysis, Priority: -1}
	// NewSuspect is that of a failure which probably has a new cause.
	NewSuspect = Order{Class: Analysis, Priority: 0}
	// FamiliarSuspect is that of a failure which a known race may explain.
	FamiliarSuspect = Order{Class: Analysis, Priority: 1}
	// SuiteRound runs a suite with faults. The Turn is the suite's cost so far, so that a slow suite starves no other.
	SuiteRound = Order{Class: Faults}
	// NovelProbe is a probe that tests what no earlier one does. The Turn is the suite's cost so far.
	NovelProbe = Order{Class: First}
	// FurtherProbe is a probe that only has another test.
	FurtherProbe = Order{Class: Filler, Priority: 1}
	// UnprovokedSuspect is the analysis of a test that fails without faults, which is seldom a race.
	UnprovokedSuspect = Order{Class: Filler}
)
