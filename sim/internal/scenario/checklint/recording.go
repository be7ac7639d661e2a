package checklint

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// A recording answers questions about the objects that a finished run has had.
type recording struct {
	*engine.Trace
	bootstrap func(kind string) []engine.Change
	// bootstrapped caches the results of bootstrap.
	bootstrapped map[string][]engine.Change
}

func (a *Analysis) recordingOf(t *engine.Trace) *recording {
	return &recording{Trace: t, bootstrap: a.bootstrap, bootstrapped: map[string][]engine.Change{}}
}

// beforeSteps is the time of the initial objects. It tells them from the writes at the instant 0.
const beforeSteps time.Duration = -1

// writes yields the changes of each step with its time. It begins with the initial objects, which are complete for the given kinds.
func (r *recording) writes(kinds ...string) iter.Seq2[time.Duration, []engine.Change] {
	var initial []engine.Change
	for _, kind := range kinds {
		if _, known := r.bootstrapped[kind]; !known {
			r.bootstrapped[kind] = r.bootstrap(kind)
		}
		initial = append(initial, r.bootstrapped[kind]...)
	}
	initial = append(initial, r.Given...)
	return func(yield func(time.Duration, []engine.Change) bool) {
		if !yield(beforeSteps, initial) {
			return
		}
		for i := range r.Steps {
			if s := &r.Steps[i]; len(s.Changes) > 0 && !yield(s.At, s.Changes) {
				return
			}
		}
	}
}

// firstTrue returns the first time at which an expression was true.
func (r *recording) firstTrue(p *expr.Program) (time.Duration, bool) {
	objects := state.Objects{}
	tracker := p.Track(objects)
	for at, changes := range r.writes(p.Kinds()...) {
		objects.Apply(changes)
		tracker.Observe(changes)
		if at != beforeSteps && !slices.ContainsFunc(changes, func(c engine.Change) bool { return p.Reads(c.Ref.Kind, c.Ref.Key()) }) {
			continue
		}
		if holds, _ := tracker.Eval(); holds { // an expression with an error is not true
			return at, true
		}
	}
	return 0, false
}

// end returns the objects of some kinds at the end of the run.
func (r *recording) end(kinds []string) state.Objects {
	objects := state.Objects{}
	for _, changes := range r.writes(kinds...) {
		objects.Apply(changes)
	}
	return objects
}

// revisions yields all revisions of the objects of a kind.
func (r *recording) revisions(kind string) iter.Seq[engine.Revision] {
	return func(yield func(engine.Revision) bool) {
		for _, changes := range r.writes(kind) {
			for _, c := range changes {
				if c.Ref.Kind == kind && c.After != nil && !yield(c.After) {
					return
				}
			}
		}
	}
}

// keysOf returns the sorted keys of all objects of a kind.
func (r *recording) keysOf(kind string) []string {
	keys := map[string]bool{}
	for o := range r.revisions(kind) {
		keys[o.Ref().Key()] = true
	}
	return slices.Sorted(maps.Keys(keys))
}

// namesIn returns the sorted keys of all maps in a field of the given name. The empty name stands for whole objects.
func (r *recording) namesIn(reads map[int64]read, field string) []string {
	names := map[string]any{}
	r.visitField(reads, field, func(value any) {
		if m, ok := value.(map[string]any); ok {
			maps.Copy(names, m)
		}
	})
	return slices.Sorted(maps.Keys(names))
}

// valuesOf returns the sorted strings in all fields of the given name.
func (r *recording) valuesOf(reads map[int64]read, field string) []string {
	values := map[string]bool{}
	r.visitField(reads, field, func(value any) {
		if text, ok := value.(string); ok {
			values[text] = true
		}
	})
	return slices.Sorted(maps.Keys(values))
}

// labelValues returns the sorted values of a label.
func (r *recording) labelValues(reads map[int64]read, label string) []string {
	values := map[string]bool{}
	r.visitField(reads, "labels", func(labels any) {
		all, _ := labels.(map[string]any)
		if value, ok := all[label].(string); ok {
			values[value] = true
		}
	})
	return slices.Sorted(maps.Keys(values))
}

// visitField visits the values and list items of the fields of one name, at any depth of the kinds that are read.
func (r *recording) visitField(reads map[int64]read, field string, visit func(any)) {
	var walk func(name string, value any)
	walk = func(name string, value any) {
		if name == field {
			visit(value)
		}
		switch value := value.(type) {
		case map[string]any:
			for key, item := range value {
				walk(key, item)
			}
		case []any:
			for _, item := range value {
				walk(name, item)
			}
		}
	}
	visited := map[string]bool{}
	for _, one := range reads {
		if !visited[one.kind] {
			visited[one.kind] = true
			for o := range r.revisions(one.kind) {
				walk("", o.Content())
			}
		}
	}
}
