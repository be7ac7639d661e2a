package cause

import (
	"bytes"
	"cmp"
	"go/ast"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A parting is the search for the place at which the code of a failing run parts from that of a passing one, for an
// object that ends up wrong although a reconcile follows the change.
type parting struct {
	*inquiry
	wrong oracle.Difference
	// right is the run that gets the object right, and model the step at which it does. If no run does, as for an
	// object that should be gone, they are the failing run and the step that creates the object.
	right *engine.Trace
	model int
	// stack is the call stack of model.
	stack []frame
	// changed is the step of the change, and reconcile the path of the reconcile after it that gets furthest.
	changed   int
	reconcile []visit
}

// part returns the diagnosis of a wrong object from the place where the runs part. ok is false if no such place is seen.
func (q *inquiry) part(v *run.OracleFailure) (_ Diagnosis, ok bool) {
	p := &parting{inquiry: q, wrong: v.Differences[0]}
	if p.right, p.model = q.modelOf(v); p.right == nil {
		return Diagnosis{}, false
	}
	p.stack, p.changed = q.program.stack(&p.right.Steps[p.model]), q.changeOf(p.wrong)
	if p.reconcile = fullest(q.reconcilesAfter(p.changed, q.program.reconciler(p.stack))); p.reconcile == nil {
		return Diagnosis{}, false
	}
	var d Diagnosis
	switch {
	case p.wrong.Field != "" && p.wrong.Change != oracle.Stuck:
		d = p.wrongField()
	case p.wrong.Change == oracle.Stuck:
		d = p.stuck()
	case p.isMissing(v):
		d = p.turnsAway("create", creators)
	default:
		d = p.turnsAway("delete", deleters)
	}
	return d, d.Mark.File != ""
}

// isMissing reports whether the failing run lacks the object. For a restart, the oracle expects the state before it.
func (p *parting) isMissing(v *run.OracleFailure) bool {
	return (p.wrong.Change == oracle.Missing) == (v.Probe == nil)
}

// modelOf returns the run and the step of the operator's write that shows which code is responsible for a wrong object.
// Kubernetes creates most pods, so for a pod that is the write of the workload that owns it.
func (q *inquiry) modelOf(v *run.OracleFailure) (*engine.Trace, int) {
	wrong, runs := v.Differences[0], []*engine.Trace{v.Fresh, q.Run.Trace}
	if v.Probe != nil {
		runs[0] = v.Probe.Trace
	}
	for ref, depth := wrong.Object, 0; ref.Name != "" && depth < 3; ref, depth = q.ownerOf(ref), depth+1 {
		for _, t := range runs {
			if i := q.program.lastSetting(t, ref, wrong.Field); i >= 0 {
				return t, i
			}
		}
	}
	return nil, -1
}

// lastSetting returns the last write of the operator in a run that creates an object or changes one of its fields, or -1.
// If a status never gets the field, that is the last write of the status.
func (p *program) lastSetting(t *engine.Trace, object engine.Ref, field string) int {
	if t == nil {
		return -1
	}
	last := func(is func(engine.Change) bool) int {
		return lastIndex(t.Steps, func(s engine.Step) bool {
			return p.isWrite(&s) && slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return c.Ref == object && c.After != nil && is(c) })
		})
	}
	i := last(func(c engine.Change) bool { return c.Before == nil || changesField(c, field) })
	if i < 0 && state.IsStatus(field) {
		return last(func(c engine.Change) bool { return changesField(c, "status") })
	}
	return i
}

// wrongField follows a wrong value to where it is built, compared or written.
func (p *parting) wrongField() Diagnosis {
	written := p.writeAfterChange()
	if written != nil && written.Failed() {
		return p.rejection(written)
	}
	if at := p.skippedAssignment(p.reconcile, p.listing.assignments(p.program.buildOf(p.right, p.model), p.wrong), p.stack); at != nil {
		return Diagnosis{Mistake: at.mistake(), Mark: at.mark(SkipsField)}
	}
	stack := p.stack
	if written != nil {
		stack = p.program.stack(written)
	} else if p.program.departure(p.reconcile, p.stack) != nil {
		return p.turnsAway("update", updaters)
	}
	// The reconcile gets to a write of the object, so only the value is wrong.
	site := p.program.site(stack)
	d := Diagnosis{Mistake: Mistake{ids.KeepsField, site.name(), p.wrong.Object.Kind}, Mark: site.mark(FindsNoChange)}
	if written != nil {
		d.Mark = site.mark(OmitsField).about(written)
		if p.wrong.Change == oracle.Extra && sendsWholeObject(written) {
			d.Mark.Act = MergesOnly
			return d
		}
	}
	set := p.program.lastSetting(p.Run.Trace, p.wrong.Object, p.wrong.Field)
	if set >= 0 && set < p.changed {
		if at := p.skippedAssignment(p.reconcile, p.listing.assignments(p.program.buildOf(p.Run.Trace, set), p.wrong), stack); at != nil {
			d.Mark = at.mark(SkipsField) // an operator that never clears a field has such a condition for each field, so the mistake stays
			return d
		}
	}
	path, recreated := p.near(site), set > p.changed && created(&p.Run.Trace.Steps[set]) != nil
	if recreated {
		path = p.program.buildOf(p.Run.Trace, set)
	}
	if a, ok := p.listing.lastAssignment(path, p.wrong, recreated); ok {
		d.Mistake, d.Mark = Mistake{ids.BuildsWrong, a.name(), p.wrong.Object.Kind + " " + a.field}, a.mark(SetsField)
	}
	return d
}

// near returns the part of the reconcile that may work on the object that site writes. Other functions set fields of
// the same name in other objects. Only the status is set all over a reconcile.
func (p *parting) near(site frame) []visit {
	if state.IsStatus(p.wrong.Field) {
		return p.reconcile
	}
	inSite := func(v visit) bool { return frameAt(v.Waypoint).name() == site.name() }
	first := slices.IndexFunc(p.reconcile, inSite)
	if first < 0 {
		return nil
	}
	return p.reconcile[first : lastIndex(p.reconcile, inSite)+1]
}

// sendsWholeObject reports whether a request is a merge patch that holds the desired object, and not what has changed.
// Unlike a patch that applies an object, it has no parameter fieldManager.
func sendsWholeObject(s *engine.Step) bool {
	return s.Point.Verb == "patch" && bytes.Contains(s.Exchange.Body, []byte(`"namespace"`)) && bytes.HasPrefix(s.Exchange.Body, []byte("{")) &&
		!strings.Contains(s.Exchange.Path, "fieldManager=")
}

// writeAfterChange returns the operator's last request after the change to update the wrong object, or nil. A request
// that only meets a conflict does not count.
func (p *parting) writeAfterChange() *engine.Step {
	i := lastIndex(p.steps, func(s engine.Step) bool {
		verb := s.Point.Requested().Verb
		return p.program.isWrite(&s) && (verb == "update" || verb == "patch") && engine.ParseKey(s.Point.Kind, s.Point.Object) == p.wrong.Object &&
			(s.Point.Detail == "status") == (p.right.Steps[p.model].Point.Detail == "status") && (!s.Failed() || s.Status() == http.StatusUnprocessableEntity)
	})
	if i <= p.changed {
		return nil
	}
	return &p.steps[i]
}

// stuck diagnoses a pod that keeps an old spec. The operator would have to update the pod's workload or, if it has done
// that or has created the pod itself, to delete the pod.
func (p *parting) stuck() Diagnosis {
	if model := &p.right.Steps[p.model]; model.Point.Kind != p.wrong.Object.Kind {
		owner := *p
		owner.wrong = oracle.Difference{Object: model.Changes[0].Ref, Field: "spec.template", Change: oracle.Changed}
		if written := owner.writeAfterChange(); written == nil || written.Failed() {
			return owner.wrongField()
		}
	}
	build := p.listing.assignments(p.program.buildOf(p.right, p.model), oracle.Difference{Field: "spec"})
	if at := p.skippedAssignment(p.reconcile, build, p.stack); at != nil {
		return Diagnosis{Mistake: at.mistake(), Mark: at.mark(SkipsField)}
	}
	return p.turnsAway("delete", deleters)
}

// turnsAway finds where the reconcile turns away from the code that could correct the object, with one of the methods
// of a client. It prefers the first function that calls such a method itself, because that function has the object at
// hand. Otherwise, it takes the last turn away from a function that leads to such a call.
func (p *parting) turnsAway(verb string, methods []string) Diagnosis {
	w := p.listing.writersOf(p.wrong.Object.Kind, methods)
	request := verb + " " + w.kind
	fromModel := p.program.departure(p.reconcile, p.stack)
	var at *departure
	if verb == "update" && created(&p.right.Steps[p.model]) == nil { // the passing run shows the very update that is missing
		at = fromModel
	}
	at = cmp.Or(at, p.turnFrom(w.sends, true), p.turnFrom(w.leadsTo, false))
	if at == nil && fromModel != nil && verb != "delete" && (isReturn(fromModel.at) || verb == "create") {
		at = fromModel
	}
	site := p.program.site(p.stack)
	d := Diagnosis{Mistake: Mistake{ids.LacksWrite, site.name(), request}, Mark: site.mark(LacksWrite)}
	if verb == "delete" { // one piece of code can delete the objects of a kind, whichever function has created them
		d.Mistake.Where = p.program.reconciler(p.stack).name()
	}
	switch {
	case at != nil:
		d.Mistake, d.Mark = at.mistake(), at.mark(Skips)
		if !isReturn(at.at) { // a shared helper has the same block for every kind
			d.Mistake.What += " " + p.wrong.Object.Kind
		}
	case len(p.listing.entered(p.reconcile)) == 0: // without the source, code that no run has reached is unknown
		return Diagnosis{}
	case fromModel != nil:
		d.Mark = fromModel.mark(LacksWrite)
	}
	d.Mark.Request = request
	return d
}

// turnFrom returns the first or the last place at which the reconcile turns away from a call that satisfies is, or nil.
// It skips a routine in which the reconcile gets to such a call, unless the routine then returns before a later one.
func (p *parting) turnFrom(is func(*routine, *ast.CallExpr) bool, first bool) (found *departure) {
	position := -1
	for _, r := range p.listing.entered(p.reconcile) {
		var last *turn
		reached := false
		for _, call := range nodesOf[*ast.CallExpr](r) {
			if is(r, call) {
				t := r.turnBefore(p.reconcile, r.at(call).Line)
				if reached = reached || t == nil; t == nil || last == nil || t.block == nil {
					last = t
				}
			}
		}
		if last == nil || reached && last.block != nil {
			continue
		}
		if first {
			return last.in(p.reconcile)
		}
		if end := lastIndex(p.reconcile, func(v visit) bool { return r.has(v.Waypoint) }); end > position {
			found, position = last.in(p.reconcile), end
		}
	}
	return found
}
