package contrast

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// A relevance decides which effects of one run matter to the condition of a check.
type relevance struct {
	condition *expr.Program
	trace     *engine.Trace
	// related holds the objects that owner references link to one that the condition reads.
	related map[engine.Ref]bool
}

func newRelevance(t *engine.Trace, condition *expr.Program) *relevance {
	r := &relevance{condition: condition, trace: t, related: map[engine.Ref]bool{}}
	links := ownerLinks(t)
	var visit func(engine.Ref)
	visit = func(ref engine.Ref) {
		if r.related[ref] {
			return
		}
		r.related[ref] = true
		for _, linked := range links[ref] {
			visit(linked)
		}
	}
	for ref := range links {
		if r.isRead(ref) {
			visit(ref)
		}
	}
	return r
}

// ownerLinks returns the owners and the dependents of each object that has any.
func ownerLinks(t *engine.Trace) map[engine.Ref][]engine.Ref {
	changes := slices.Clone(t.Given)
	for i := range t.Steps {
		changes = append(changes, t.Steps[i].Changes...)
	}
	changes = slices.DeleteFunc(changes, func(c engine.Change) bool { return c.After == nil })
	byUID := map[string]engine.Ref{}
	for _, c := range changes {
		byUID[jsonobj.String(c.After.Content(), "metadata", "uid")] = c.Ref
	}
	links := map[engine.Ref][]engine.Ref{}
	for _, c := range changes {
		for _, uid := range jsonobj.OwnerUIDs(c.After.Content()) {
			if owner, known := byUID[uid]; known && !slices.Contains(links[c.Ref], owner) {
				links[c.Ref] = append(links[c.Ref], owner)
				links[owner] = append(links[owner], c.Ref)
			}
		}
	}
	return links
}

func (r *relevance) isRead(ref engine.Ref) bool { return r.condition.Reads(ref.Kind, ref.Key()) }

// isRelated reports whether an effect is on an object that the condition reads, or that is linked to one.
func (r *relevance) isRelated(e effect) bool { return r.isRead(e.object) || r.related[e.object] }

// isOnlyReport reports whether an effect merely records what the controller has done or seen, where the condition does not look.
func (r *relevance) isOnlyReport(e effect) bool {
	if !r.isRead(e.object) {
		return e.isBookkeeping
	}
	isReport := e.isBookkeeping || state.IsStatus(e.path)
	return isReport && !r.changesValues(e.step)
}

// changesValues reports whether a step changes a value that the condition reads.
func (r *relevance) changesValues(step int) bool {
	objects := state.Objects{}
	objects.Apply(r.trace.Given)
	for i := range step {
		objects.Apply(r.trace.Steps[i].Changes)
	}
	before := r.values(objects)
	objects.Apply(r.trace.Steps[step].Changes)
	return !slices.Equal(before, r.values(objects))
}

func (r *relevance) values(objects state.Objects) (all []string) {
	for _, value := range r.condition.Values(objects) {
		all = append(all, value.String())
	}
	return all
}
