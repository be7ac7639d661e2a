package rootcause

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Difference distinguishes a failing run from a passing one: the first write that only one of
// them makes, and what was stale or missing in the process's cache when it decided. It is computed
// from API traffic alone, and needs no instrumented queue or log. Cause IDs are hashes of its
// fields, so their wording must not change.
type Difference struct {
	Process string `json:"process,omitempty"`
	// Write is the write that only one run makes, such as "create Pod".
	Write string `json:"write,omitempty"`
	// Omitted is true if the failing run lacks the write, and false if the passing run does.
	Omitted bool `json:"omitted,omitempty"`
	// Unknown lists, by kind, what was missing or stale in the process's cache. If nothing was,
	// Failed is the request of the process that failed.
	Unknown string `json:"unknown,omitempty"`
	Failed  string `json:"failed,omitempty"`
	// Unheard is the watch event that precedes the write in the passing run, such as "Pod DELETED",
	// if the failing run never delivers it. That counts as one race, whichever crash or failure
	// lost the event.
	Unheard string `json:"unheard,omitempty"`
}

// A write is one change that a process under test made to an object.
type write struct {
	name    string
	ordinal string // the suffix of name, such as ", number 2", for a repeated create
	step    int
	ref     engine.Ref
	change  string            // engine.Added, Modified or Deleted
	sets    map[string]string // the fields that the write changed and that keep that value until the run ends
}

// A finalState returns the fields of an object at the end of a run.
type finalState func(engine.Ref) map[string]string

// writes returns the writes of the processes under test, except heartbeats (Leases and Events).
// Created objects are identified by kind and order of creation, because their names may be
// generated.
func (a *Analyzer) writes(steps []engine.Step) (all []write, end finalState) {
	last, fields := map[engine.Ref]engine.Revision{}, map[engine.Ref]map[string]string{}
	end = func(ref engine.Ref) map[string]string { // computed lazily: most objects are never looked up
		if fields[ref] == nil {
			fields[ref] = state.FieldsByIndex(last[ref])
		}
		return fields[ref]
	}
	times := map[string]int{}
	for i := range steps {
		s := &steps[i]
		for _, c := range s.Changes {
			before := fields[c.Ref]
			last[c.Ref], fields[c.Ref] = c.After, nil
			if !a.underTest[s.Point.Process] || IsHeartbeat(c) {
				continue
			}
			if before == nil {
				before = state.FieldsByIndex(c.Before)
			}
			after := end(c.Ref)
			d := write{name: PointName(s.Point.Requested()), step: i, ref: c.Ref, change: engine.Modified}
			switch {
			case after == nil:
				d.change = engine.Deleted
			case before == nil:
				d.change, d.name = engine.Added, s.Point.Process+": create "+c.Ref.Kind
				times[d.name]++
				if times[d.name] > 1 {
					d.ordinal = fmt.Sprintf(", number %d", times[d.name])
					d.name += d.ordinal
				}
			default:
				d.sets = maps.Clone(after)
				maps.DeleteFunc(d.sets, func(path, value string) bool { return before[path] == value })
			}
			all = append(all, d)
		}
	}
	for i := range all {
		maps.DeleteFunc(all[i].sets, func(path, value string) bool { return end(all[i].ref)[path] != value })
	}
	return all, end
}

// missingFrom reports whether another run lacks the effect of this write. If only a field differs,
// it returns that field's path.
func (d *write) missingFrom(others []write, end finalState) (missing bool, field string) {
	there := end(d.ref)
	switch d.change {
	case engine.Added:
		return !slices.ContainsFunc(others, func(o write) bool { return o.name == d.name }), ""
	case engine.Deleted:
		return there != nil, ""
	}
	for _, path := range slices.Sorted(maps.Keys(d.sets)) {
		if there != nil && there[path] != d.sets[path] {
			return true, path
		}
	}
	return false, ""
}

// firstMissing returns the first write whose effect another run lacks.
func firstMissing(all, others []write, end finalState) *write {
	for _, d := range all {
		if missing, field := d.missingFrom(others, end); missing {
			if field != "" {
				d.name += ", which sets " + field
			}
			return &d
		}
	}
	return nil
}

// firstUnmatched returns the first write whose name matches no write of another run.
func firstUnmatched(all, others []write) *write {
	for i := range all {
		if !slices.ContainsFunc(others, func(o write) bool { return o.name == all[i].name }) {
			return &all[i]
		}
	}
	return nil
}

// compare finds the difference between a failing run and the reference run. ok is false if the
// reference run fails too, or if both make the same writes and differ only in timing.
func (a *Analyzer) compare(failing *simrun.Result) (d Difference, at decision, ok bool) {
	return a.compareWrites(failing, func(ours, _ []write) []write { return ours })
}

// withoutSharedDeletions drops as many deletions of each object as the other run makes too. If only one run has
// the object in the end, a later creation or deletion is what differs.
func withoutSharedDeletions(ours, theirs []write) []write {
	shared := map[engine.Ref]int{}
	for _, w := range theirs {
		if w.change == engine.Deleted {
			shared[w.ref]++
		}
	}
	var rest []write
	for _, w := range ours {
		if w.change == engine.Deleted && shared[w.ref] > 0 {
			shared[w.ref]--
		} else {
			rest = append(rest, w)
		}
	}
	return rest
}

// compareWrites is like compare. suspects selects the writes of one run that the other may lack.
func (a *Analyzer) compareWrites(failing *simrun.Result, suspects func(ours, theirs []write) []write) (d Difference, at decision, ok bool) {
	if !a.reference.passes || a.outlivesLease(failing) {
		return d, at, false
	}
	if a.reference.end == nil {
		a.reference.writes, a.reference.end = a.writes(a.reference.steps)
	}
	passing, steps := a.reference.steps, failing.Trace.Steps
	ours, end := a.writes(steps)
	theirs, right := a.reference.writes, a.reference.end
	omitted := firstMissing(suspects(theirs, ours), ours, end)
	made := firstMissing(slices.DeleteFunc(slices.Clone(suspects(ours, theirs)), func(d write) bool { return d.change == engine.Modified }), theirs, right)
	if made == nil && omitted == nil { // the final states agree, so look for a transient difference
		made, omitted = firstUnmatched(ours, theirs), firstUnmatched(theirs, ours)
	}
	if slices.ContainsFunc(failing.Failed(), endsRun) { // the run ended early, so later writes are missing anyway
		omitted = nil
	}
	switch {
	case made == nil && omitted == nil:
		return d, at, false
	case omitted == nil || made != nil && steps[made.step].At < passing[omitted.step].At:
		d.Process, d.Write = steps[made.step].Point.Process, made.name
		at = decision{ordinal: made.ordinal, step: made.step, write: made.step, unknown: staleObjects(steps[:made.step], d.Process)}
	default:
		d.Process = passing[omitted.step].Point.Process
		d.Write = omitted.name
		d.Omitted = true
		at = a.omission(steps, d.Process, omitted.step)
		at.ordinal = omitted.ordinal
	}
	d.Write = strings.TrimPrefix(d.Write, d.Process+": ")
	d.Unheard = at.unheard
	at.narrow(passing)
	d.Unknown = kindsOf(at.unknown)
	if d.Unknown == "" {
		d.Failed, at.failedForGood = a.firstFailure(steps, d.Process)
	}
	return d, at, true
}

// String describes the difference in the words that the ID of a Cause digests.
func (d Difference) String() string { return ids.Difference(d).String() }

// Widens reports whether wide is narrow with further kinds that were stale or missing. Either may be nil.
func Widens(wide, narrow *Difference) bool {
	if wide == nil || narrow == nil || narrow.Unknown == "" {
		return false
	}
	same, kinds := *wide, strings.Split(wide.Unknown, kindSeparator)
	same.Unknown = narrow.Unknown
	return same == *narrow && !slices.ContainsFunc(strings.Split(narrow.Unknown, kindSeparator), func(k string) bool { return !slices.Contains(kinds, k) })
}

// kindSeparator joins the entries of Difference.Unknown, which is a released field and therefore no list.
const kindSeparator = " and "

// IsHeartbeat reports whether a write is routine noise, such as an Event or a Lease renewal.
func IsHeartbeat(c engine.Change) bool {
	r := cmp.Or(c.After, c.Before)
	return r != nil && check.Heartbeat(c.Ref, r.Content())
}
