package reach

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A plan describes a case. Its methods return changed copies.
type plan struct {
	sample *sample
	action.History
	// mode holds further arguments and variables, or is nil.
	mode     *discover.Mode
	schedule fault.Schedule
}

func (p plan) script() *action.Script { return p.Script(&p.sample.subject().Target) }

// A planKey is the same for plans that have the same runs.
type planKey struct {
	sample *sample
	digest [sha256.Size]byte
}

// key identifies the plan. ok is false if its history is impossible, or only repeats the start.
func (p plan) key() (_ planKey, ok bool) {
	s := p.script()
	text := fmt.Append(nil, s.Initial, s.Objects, s.Events, s.Varied, p.mode)
	for _, f := range p.schedule {
		text = fmt.Appendf(text, "%v %T", f, f.Effect)
	}
	return planKey{p.sample, sha256.Sum256(text)}, !s.Unusable && (!p.OnlyCreates() || p.mode != nil || len(p.schedule) > 0)
}

// alive returns the plan up to the deletion of the sample.
func (p plan) alive() plan {
	if i := slices.IndexFunc(p.Steps, isDeletion); i >= 0 {
		p.Steps = p.Steps[:i]
	}
	return p
}

func isDeletion(step action.Step) bool {
	switch step.Action.(type) {
	case action.Delete, action.DeleteHeld, action.DeleteNamespace:
		return true
	}
	return false
}

// continued adds steps. They come before a deletion of the sample, which may be what has brought the plan near. A deletion
// among the steps replaces that one.
func (p plan) continued(steps ...action.Step) plan {
	n := len(p.alive().Steps)
	if slices.ContainsFunc(steps, isDeletion) {
		p = p.alive()
	}
	p.Steps = slices.Concat(p.Steps[:n], steps, p.Steps[n:])
	return p
}

func (p plan) then(actions ...action.Action) plan {
	return p.continued(action.Sequence(actions...).Steps...)
}

func (p plan) supplied(supplies ...action.SuppliedObject) plan {
	p.History = p.With(supplies...)
	return p
}

// created creates the sample with as many of some changes as are valid together.
func (p plan) created(changes ...delta.FieldChange) plan {
	s := p.sample.subject()
	p.Initial = slices.Concat(p.Initial, s.fitting(delta.ApplyShared(s.Manifest, p.Initial...), nil, changes))
	return p
}

// edited adds one edit with as many of some changes as are valid together, unless none is.
func (p plan) edited(changes ...delta.FieldChange) plan {
	target := p.sample.subject().Target
	target.Valid = nil // the earlier edits have been validated
	before := p.alive()
	current := before.Script(&target).Final()
	if changes = p.sample.subject().fitting(current, current, changes); len(changes) == 0 {
		return p
	}
	return p.then(action.Edit{Changes: changes})
}

// fitting returns the changes that alter an object, keep it valid, and undo none before them. old is nil at creation.
func (s *subject) fitting(object, old map[string]any, changes []delta.FieldChange) (kept []delta.FieldChange) {
	for _, c := range changes {
		// With was made for the sample, so it would reset the blocks that other changes have added.
		c.With = slices.DeleteFunc(slices.Clone(c.With), func(with delta.FieldChange) bool {
			_, isSet := with.Path.Get(object)
			_, inSample := with.Path.Get(s.Manifest)
			return isSet && !inSample && !with.Remove && with.Value != true
		})
		next := delta.ApplyShared(object, c)
		undoes := slices.ContainsFunc(kept, func(earlier delta.FieldChange) bool { return earlier.Path.HasPrefix(c.Path) })
		if !undoes && !jsonobj.Equal(next, object) && (s.Valid == nil || s.Valid(next, old) == nil) {
			object, kept = next, append(kept, c)
		}
	}
	return kept
}
