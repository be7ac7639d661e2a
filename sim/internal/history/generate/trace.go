package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Tracer finds out what each field of a subject does. It first edits the fields one after another in surveys, and
// compares the state before and after each edit. For a field whose edit changes nothing, it then compares the whole
// lives of two objects, of which one is created with the value.
type Tracer struct {
	subject *SampleSearch
	// entries has one entry for each field, which says Unknown until the field is traced.
	entries []FieldRow
	// waiting counts the fields that wait for their runs.
	waiting int
	// plain is the life of the sample itself.
	plain *run.Result
}

// A traced is a field with its index in Tracer.entries.
type traced struct {
	*delta.FieldChanges
	index int
}

// tracesPerSurvey is how many fields one survey edits.
const tracesPerSurvey = 8

// untraced is the note of a field that waits for its runs.
const untraced = "it was not tried in time"

// Trace spawns the tasks that trace the fields of a subject. It returns nil unless the subject's creation has run as planned.
func Trace(s *SampleSearch) *Tracer {
	if s.creation.steps == 0 {
		return nil
	}
	t := &Tracer{subject: s}
	var fields []traced
	for i, f := range s.LeafFields() {
		t.entries = append(t.entries, FieldRow{Path: f.Path.String(), Effect: UnknownEffect, Note: untraced})
		fields = append(fields, traced{f, i})
	}
	t.waiting = len(fields)
	for some := range slices.Chunk(fields, tracesPerSurvey) {
		s.later(action.Environment, func(task *loop.T) {
			for len(some) > 0 && !task.Stopped() {
				some = t.survey(task, some)
			}
		})
	}
	for _, f := range s.Skipped {
		t.entries = append(t.entries, FieldRow{Path: cmp.Or(f.Path.String(), "spec"), Effect: UnknownEffect, Note: string(f.Reason)})
	}
	return t
}

// Untraced returns the number of fields that wait for their runs.
func (t *Tracer) Untraced() int { return t.waiting }

// undo returns the changes that give the places of some changes their values in a manifest again.
func undo(manifest map[string]any, changes ...delta.FieldChange) (all []delta.FieldChange) {
	for _, c := range changes {
		path := c.Path.OutermostAbsent(manifest)
		value, has := path.Get(manifest)
		all = slices.Concat(all, undo(manifest, c.With...), []delta.FieldChange{{Path: path, Value: value, Remove: !has}})
	}
	return all
}

// surveyOf gives each field four edits: it enables the field, sets it, takes that back, and disables it.
func (t *Tracer) surveyOf(fields []traced) action.History {
	s := t.subject
	h := action.History{Interval: s.creation.interval}
	for _, f := range fields {
		c, base := f.Values[0], s.Isolated(f.FieldChanges, f.Values[0])
		set := delta.FieldChange{Path: c.Path, Value: c.Value, Objects: c.Objects}
		for _, changes := range [][]delta.FieldChange{base, {set}, undo(delta.Apply(s.Manifest, base...), set), undo(s.Manifest, base...)} {
			h.Steps = append(h.Steps, action.Step{Action: action.Edit{Changes: changes}})
		}
	}
	return h
}

// survey edits some fields in one run, and returns those that need another.
func (t *Tracer) survey(task *loop.T, fields []traced) (rest []traced) {
	s, h := t.subject, t.surveyOf(fields)
	result := task.One(s.caseOf(h))
	if wasLeftOut(result) {
		return nil
	}
	r := usable(result)
	if why := skipReason(r); why == Unloadable || why == Inconclusive || len(r.Trace.Steps) == 0 {
		t.entries[fields[0].index].Note = string(cmp.Or(why, Unloadable))
		t.waiting--
		return fields[1:]
	}
	_, windows := s.surveyor.windowsOf(r, h.Script(&s.Target).Starts)
	for i, f := range fields {
		own := windows[4*i : 4*i+4]
		t.waiting--
		t.noteEdit(f, own[0], own[1], own[2])
		if last := own[3]; last.troubled || !last.reached || slices.ContainsFunc(own, func(w window) bool { return w.broke || w.tooLarge }) {
			return fields[i+1:] // the next field would not start from a working object
		}
	}
	return nil
}

// noteEdit records what a survey shows before an edit of a field, after it, and when it is taken back.
func (t *Tracer) noteEdit(f traced, before, after, undone window) {
	entry := &t.entries[f.index]
	entry.Value = f.Values[0].Value
	for _, sibling := range f.Values[0].With {
		entry.With = append(entry.With, Sibling{Path: sibling.Path.String(), Value: sibling.Value})
	}
	places := placesBetween(before.state, after.state)
	switch {
	case after.broke || after.tooLarge || after.troubled && len(places) == 0:
		entry.Note = string(Invalid)
	case !after.applied:
		entry.Edit = EditRejected
		t.compareLater(f)
	case len(places) == 0:
		t.compareLater(f)
	default:
		entry.Effect, entry.Edit, entry.Places, entry.Note = AffectsObjects, EditApplied, places, ""
		entry.RestartsPods = new(replacesPods(before.state, after.state))
		if undone.applied {
			entry.Undone = new(len(placesBetween(before.state, undone.state)) == 0)
		}
		if after.troubled {
			entry.Note = "the object does not work with this value"
		}
	}
}

// placesBetween returns where two states differ. It names pods and the status only if nothing else differs.
func placesBetween(before, after oracle.State) (all []Landing) {
	diffs := (&state.Comparison{Expected: before, Found: after}).Diffs()
	diffs = state.Where(diffs, func(d state.Diff) bool { return d.Change != state.Stuck })
	if direct := state.Where(diffs, func(d state.Diff) bool { return !d.Derived() }); len(direct) > 0 {
		diffs = direct
	}
	for _, d := range state.Ranked(diffs) {
		kind := state.BareKind(d.Object.Kind)
		place, old := Landing{Kind: kind, Name: d.Object.Name, Field: d.Field}, oracle.PlacesOf(d.Object, d.Field, d.Expected)
		lines := slices.DeleteFunc(oracle.PlacesOf(d.Object, d.Field, d.Found), func(p oracle.ValuePlace) bool { return slices.Contains(old, p) })
		if text, _ := d.Found.(string); len(lines) > 0 && strings.Contains(text, "\n") && kind != "Secret" {
			place.Line = lines[0].Text
		}
		all = append(all, place)
	}
	return all
}

// replacesPods reports whether a running pod has made way for a new one.
func replacesPods(before, after oracle.State) bool {
	lacks := func(s, other oracle.State) bool {
		return slices.ContainsFunc(other.Sorted(), func(o *state.Object) bool {
			same := s.Objects[o.Ref]
			return o.Ref.Kind == "Pod" && !state.IsFinished(o) && (same == nil || same.UID() != o.UID())
		})
	}
	return lacks(after, before) && lacks(before, after)
}

// specsOf returns the changes for two objects that differ only in a field.
func (t *Tracer) specsOf(f traced) (without, with []delta.FieldChange) {
	without = t.subject.Isolated(f.FieldChanges, f.Values[0])
	if len(f.Values[0].Objects) > 0 { // both runs must start with the same objects
		without = append(slices.Clone(without), delta.FieldChange{Objects: f.Values[0].Objects})
	}
	return without, append(slices.Clone(without), f.Values[0])
}

// life runs the life of an object. The result is nil if that fails.
func (t *Tracer) life(task *loop.T, initial []delta.FieldChange) *run.Result {
	if len(initial) == 0 && t.plain != nil {
		return t.plain
	}
	r := t.subject.run(task, oracle.LifeOf(initial))
	if skipReason(r) != "" || hasFatalFailure(r) {
		return nil
	}
	if len(initial) == 0 {
		t.plain = r
	}
	return r
}

// compareLater spawns the task that traces a field whose edit has changed nothing.
func (t *Tracer) compareLater(f traced) {
	t.waiting++
	t.subject.later(action.FieldDetails, func(task *loop.T) {
		base, changed := t.specsOf(f)
		with := t.life(task, changed)
		if without := t.life(task, base); !task.Stopped() {
			t.compareLives(f, without, with)
			t.waiting--
		}
	})
}

// compareLives records what tells the lives of an object without a value and with it apart. Each may be nil.
func (t *Tracer) compareLives(f traced, without, with *run.Result) {
	s, entry := t.subject, &t.entries[f.index]
	if without == nil || with == nil {
		entry.Note = "the object cannot be created with the value, or without it"
		return
	}
	entry.Note = ""
	entry.Places = placesBetween(state.StateAt(without.Trace, s.Processes, s.Settled-1), state.StateAt(with.Trace, s.Processes, s.Settled-1))
	var varied []string
	if len(f.Path) > 1 && f.Path[0].Key == "metadata" {
		varied = []string{f.Path[1].Key}
	}
	switch parting := oracle.PartingOf(without.Trace, with.Trace, refIn(with.Trace), varied...); {
	case len(entry.Places) > 0:
		entry.Effect, entry.Edit = AffectsObjects, cmp.Or(entry.Edit, EditNotApplied)
	case parting == nil:
		entry.Effect, entry.Note = s.whyIdle(f.FieldChanges)
	case parting.Step == nil:
		entry.Effect = AffectsTiming
	case parting.Step.At >= s.Settled:
		entry.Effect = AffectsDeletion
	case parting.Step.Point.Verb == engine.VerbCall:
		entry.Effect = AffectsCalls
	case parting.Early:
		entry.Effect = AffectsTiming
	default:
		p := parting.Step.Point
		entry.Note = "no compared field changes, but the runs part at " + strings.Join([]string{p.Verb, state.BareKind(p.Kind), p.Object}, " ")
	}
}

// whyIdle explains a field that has changed nothing at all.
func (s *SampleSearch) whyIdle(f *delta.FieldChanges) (FieldEffect, string) {
	switch use := s.useOf(f.Path); {
	case s.IsIdleByDesign(f):
		return NoEffect, "its description says so"
	case use.Unread:
		return NoEffect, "no code reads it"
	case use.DisabledBy != "":
		return NoEffect, fmt.Sprintf("the condition %s keeps %s from running", use.DisabledBy, use.Read)
	case use.Read.File != "":
		return UnknownEffect, fmt.Sprintf("it changed nothing here, but %s reads it", use.Read)
	}
	return UnknownEffect, "it changed nothing here"
}

// refIn returns the name that the subject has in a trace, which may add the group to its kind.
func refIn(t *engine.Trace) (ref engine.Ref) {
	for i := range slices.Backward(t.Steps) {
		if p := t.Steps[i].Point; p.Process == engine.User && p.Verb == "delete" && len(t.Steps[i].Changes) > 0 {
			return t.Steps[i].Changes[0].Ref
		}
	}
	return ref
}

// Sorted returns the entries of all fields by their paths, those of the spec first.
func (t *Tracer) Sorted() []FieldRow {
	key := func(f FieldRow) string { return strings.Replace(f.Path, "metadata.", "~", 1) }
	all := append([]FieldRow{}, t.entries...)
	slices.SortStableFunc(all, func(a, b FieldRow) int { return strings.Compare(key(a), key(b)) })
	return all
}
