package cause

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// A WriteDifference distinguishes a failing run from a passing one: the first write that only one of
// them makes, and what was stale or missing in the process's cache when it decided. It is computed
// from API traffic alone, and needs no instrumented queue or log. Cause IDs are hashes of its
// fields, so their wording must not change.
type WriteDifference struct {
	Process string `json:"process,omitempty"`
	// Write is the write that only one run makes, such as "create Pod".
	Write string `json:"write,omitempty"`
	// Omitted is true if the failing run lacks the write, and false if the passing run does.
	Omitted bool `json:"omitted,omitempty"`
	// Unknown lists, by kind, what was missing or stale in the process's cache. If nothing was,
	// Failed is the request of the process that failed.
	Unknown UnknownKinds `json:"unknown,omitempty"`
	Failed  string       `json:"failed,omitempty"`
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

// String describes the difference in the words that the ID of a Cause digests.
func (d WriteDifference) String() string { return d.frozen().String() }

// frozen returns the difference as package ids digests it.
func (d WriteDifference) frozen() ids.DifferenceKey {
	return ids.DifferenceKey{Process: d.Process, Write: d.Write, Omitted: d.Omitted, Unknown: d.Unknown.String(), Failed: d.Failed, Unheard: d.Unheard}
}

// Widens reports whether wide is narrow with further kinds that were stale or missing. Either may be nil.
func Widens(wide, narrow *WriteDifference) bool {
	if wide == nil || narrow == nil || len(narrow.Unknown) == 0 {
		return false
	}
	same := *wide
	same.Unknown = narrow.Unknown
	isLacking := func(kind string) bool { return !slices.Contains(wide.Unknown, kind) }
	return same.frozen() == narrow.frozen() && !slices.ContainsFunc(narrow.Unknown, isLacking)
}

// UnknownKinds lists what a cache lacks, such as "a Pod" and "the newest state of a Node". Reports and journals store the
// list as one text.
type UnknownKinds []string

const kindSeparator = " and "

// String returns the words that the ID of a Cause digests.
func (u UnknownKinds) String() string { return strings.Join(u, kindSeparator) }

// MarshalText implements encoding.TextMarshaler.
func (u UnknownKinds) MarshalText() ([]byte, error) { return []byte(u.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (u *UnknownKinds) UnmarshalText(text []byte) error {
	*u = nil
	if len(text) > 0 {
		*u = strings.Split(string(text), kindSeparator)
	}
	return nil
}
