// Package behaviour compares what two revisions of an operator do with the same input: the objects that
// result, the requests that they send, and the time that they take.
package behaviour

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
)

// A Run is the trace of a run, with the processes under test.
type Run struct {
	Trace     *engine.Trace
	Processes []string
	// Blocks holds the IDs of the blocks of statements that ran.
	Blocks []uint64
	// From and To limit the comparison to Trace.Steps[From:To], such as the steps of one spec. A To of 0 means the end.
	// The steps of a spec's own requests should have the process engine.User.
	From, To int
	// Outcomes has the result of a spec, or of each check of a written scenario.
	Outcomes []Outcome
	// Unapplied lists the faults of the schedule that had no effect. Such a run is not compared.
	Unapplied []string
}

// An Outcome says whether a spec or a check has passed.
type Outcome struct {
	// Name is "the spec", or "the check NAME".
	Name   string
	Failed bool
	// Message describes the failure. It is shown, but not compared.
	Message string
}

// Of returns the run of a result, or nil if there is no result or it has no verdict.
func Of(r *simrun.Result) *Run {
	if r == nil || r.Status != simrun.Judged || len(r.Trace.Steps) == 0 {
		return nil
	}
	run := &Run{Trace: r.Trace, Blocks: r.Blocks, Unapplied: r.Unapplied}
	for _, c := range r.Story.Controllers {
		if c.Type == simrun.TypeTree {
			run.Processes = append(run.Processes, c.Name)
		}
	}
	return run
}

// End returns the state at the end of the run.
func (r *Run) End() oracle.State { return r.At(r.Trace.End) }

// At returns the state at a time.
func (r *Run) At(t time.Duration) oracle.State { return state.StateAt(r.Trace, r.Processes, t) }

// A Key identifies a difference in every run that shows it.
type Key struct {
	Kind, Field string
	Change      oracle.Change
	// Name is set for a whole object that only one revision has.
	Name string
}

// KeyOf returns the key of a difference.
func KeyOf(d oracle.Difference) Key {
	k := Key{Kind: d.Object.Kind, Field: d.Field, Change: d.Change}
	if d.Field == "" {
		k.Name = state.Role(d.Object.Name)
	}
	return k
}

// Differences returns how the objects of head differ from those of base. Expected holds the value in base.
func Differences(base, head oracle.State, waivers []oracle.Waiver) []oracle.Difference {
	all := oracle.Compare(base, head, waivers)
	// Compare lets some things be extra, such as a field of a status, but not be missing.
	for _, d := range oracle.Compare(head, base, waivers) {
		d.Expected, d.Found = d.Found, d.Expected
		d.Change = cmp.Or(map[oracle.Change]oracle.Change{oracle.Missing: oracle.Extra, oracle.Extra: oracle.Missing}[d.Change], d.Change)
		if d.Change != oracle.Stuck && !slices.ContainsFunc(all, func(other oracle.Difference) bool { return same(d, other) }) {
			all = append(all, d)
		}
	}
	return all
}

func same(a, b oracle.Difference) bool {
	return KeyOf(a) == KeyOf(b) && state.Role(a.Object.Name) == state.Role(b.Object.Name)
}

// Stable returns the differences between base and head that runs with another seed show too, and in which
// the two runs of each revision agree. That leaves out generated passwords and the order of a map.
func Stable(base, head [2]oracle.State, waivers []oracle.Waiver) []oracle.Difference {
	again := Differences(base[1], head[1], waivers)
	random := slices.Concat(Differences(base[0], base[1], nil), Differences(head[0], head[1], nil))
	return slices.DeleteFunc(Differences(base[0], head[0], waivers), func(d oracle.Difference) bool {
		return !slices.ContainsFunc(again, func(other oracle.Difference) bool { return same(d, other) }) ||
			d.Change == oracle.Changed && slices.ContainsFunc(random, func(other oracle.Difference) bool { return same(d, other) })
	})
}
