package search

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// A Difference is what tells a failing run from one that passes: the first write that
// one has and the other lacks, and what the process did not know when it decided. It
// needs nothing of the controller: no queue, no log.
type Difference struct {
	Process string `json:"process,omitempty"`
	// Write is what it writes in one run and not in the other, as "create Pod".
	Write string `json:"write,omitempty"`
	// Omitted says that the failing run lacks the write; otherwise the passing one does.
	Omitted bool `json:"omitted,omitempty"`
	// Unknown is what the process did not know then, by kind, and Failed the request whose
	// failure it met, if there was nothing that it did not know.
	Unknown string `json:"unknown,omitempty"`
	Failed  string `json:"failed,omitempty"`
	// Unheard is the event that the write follows in the passing run, as "Pod DELETED", if the failing
	// one never has it. That is one race, whichever crash or failure kept the event away.
	Unheard string `json:"unheard,omitempty"`
}

// A deed is what a process under test did to an object in one write.
type deed struct {
	name string
	step int
	ref  engine.Ref
	done string            // engine.Added, Modified or Deleted
	sets map[string]string // the fields that it changed, as far as that lasted
}

// An ending has the fields of each object at the end of a run.
type ending func(engine.Ref) map[string]string

// deeds are those of a run with its steps, without heartbeats. Names that are generated do
// not matter: of what is created, only the number does.
func (p *Player) deeds(steps []engine.Step) (all []deed, end ending) {
	last, fields := map[engine.Ref]engine.Revision{}, map[engine.Ref]map[string]string{}
	end = func(ref engine.Ref) map[string]string { // most objects are never asked for
		if fields[ref] == nil {
			fields[ref] = fieldsOf(last[ref])
		}
		return fields[ref]
	}
	times := map[string]int{}
	for i := range steps {
		s := &steps[i]
		for _, c := range s.Changes {
			before := fields[c.Ref]
			last[c.Ref], fields[c.Ref] = c.After, nil
			if !p.under[s.Point.Process] || isHeartbeat(c) {
				continue
			}
			if before == nil {
				before = fieldsOf(c.Before)
			}
			after := end(c.Ref)
			d := deed{name: nameOf(s.Point), step: i, ref: c.Ref, done: engine.Modified}
			switch {
			case after == nil:
				d.done = engine.Deleted
			case before == nil:
				d.done, d.name = engine.Added, s.Point.Process+": create "+c.Ref.Kind
				if times[d.name]++; times[d.name] > 1 {
					d.name += fmt.Sprintf(", number %d", times[d.name])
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

// fieldsOf are the fields of an object by their paths, without what depends on the time or
// on the number of writes; nil if it is gone, or about to be.
func fieldsOf(r engine.Revision) map[string]string {
	if r == nil {
		return nil
	}
	all := map[string]string{}
	flatten(all, "", r.Content())
	if all["metadata.deletionTimestamp"] != "" {
		return nil
	}
	return all
}

var passing = regexp.MustCompile(`(?i)(^|\.)(uid|resourceVersion|generation|observedGeneration|managedFields|message|[a-z]*time|[a-z]*timestamp)$`)

func flatten(to map[string]string, path string, value any) {
	if passing.MatchString(path) && path != "metadata.deletionTimestamp" {
		return
	}
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			flatten(to, strings.TrimPrefix(path+"."+key, "."), inner)
		}
	case []any:
		for i, inner := range v {
			flatten(to, fmt.Sprintf("%s[%d]", path, i), inner)
		}
	default:
		to[path] = fmt.Sprint(v)
	}
}

// lacks says whether another run lacks a deed, and if only a field is missing, which.
func (d *deed) lacks(others []deed, end ending) (so bool, field string) {
	there := end(d.ref)
	switch d.done {
	case engine.Added:
		return !slices.ContainsFunc(others, func(o deed) bool { return o.name == d.name }), ""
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

// firstLacking is the first deed that another run lacks.
func firstLacking(all, others []deed, end ending) *deed {
	for _, d := range all {
		if so, field := d.lacks(others, end); so {
			if field != "" {
				d.name += ", which sets " + field
			}
			return &d
		}
	}
	return nil
}

// firstUnheardOf is the first deed with a name that another run does not have.
func firstUnheardOf(all, others []deed) *deed {
	for i := range all {
		if !slices.ContainsFunc(others, func(o deed) bool { return o.name == all[i].name }) {
			return &all[i]
		}
	}
	return nil
}

// differs compares a failing run with the written order. ok is false if that fails too, or if both
// write the same: then only the moments differ.
func (p *Player) differs(failing *sim.Result) (d Difference, at moment, ok bool) {
	if w := p.written.outcome; w == nil || w.Red {
		return d, at, false
	}
	if p.written.end == nil {
		p.written.deeds, p.written.end = p.deeds(p.written.steps)
	}
	written, steps := p.written.steps, failing.Trace.Steps
	ours, end := p.deeds(steps)
	theirs, right := p.written.deeds, p.written.end
	omitted := firstLacking(theirs, ours, end)
	made := firstLacking(slices.DeleteFunc(slices.Clone(ours), func(d deed) bool { return d.done == engine.Modified }), theirs, right)
	if made == nil && omitted == nil { // in the end all is the same, and in between it was not
		made, omitted = firstUnheardOf(ours, theirs), firstUnheardOf(theirs, ours)
	}
	if slices.ContainsFunc(failing.Failed(), endsRuns) { // it lacks whatever would have come after
		omitted = nil
	}
	switch {
	case made == nil && omitted == nil:
		return d, at, false
	case omitted == nil || made != nil && steps[made.step].At < written[omitted.step].At:
		d.Process, d.Write = steps[made.step].Point.Process, made.name
		at = moment{step: made.step, write: made.step, unknown: behind(steps[:made.step], d.Process)}
	default:
		d.Process, d.Write, d.Omitted = written[omitted.step].Point.Process, omitted.name, true
		at = p.omission(steps, d.Process, omitted.step)
	}
	d.Write = strings.TrimPrefix(d.Write, d.Process+": ")
	d.Unheard = at.unheard
	at.narrow(written)
	if d.Unknown = kindsOf(at.unknown); d.Unknown == "" {
		d.Failed, at.thwarted = p.firstFailure(steps, d.Process)
	}
	return d, at, true
}

// String is the difference in a few words.
func (d Difference) String() string {
	text := d.Process + " makes one too many: " + d.Write
	if d.Omitted {
		text = d.Process + " leaves out: " + d.Write
	}
	switch {
	case d.Unheard != "":
		text += ", missing an event: " + d.Unheard
	case d.Unknown != "":
		text += ", not knowing " + d.Unknown
	case d.Failed != "":
		text += ", after a failure: " + d.Failed
	}
	return text
}
