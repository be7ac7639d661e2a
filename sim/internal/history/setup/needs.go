package setup

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/supply"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

const (
	// maxOptional is how many objects are tried that an operator only looks for while its sample is healthy.
	maxOptional = 3
	// minOptionalGain is how many statements such an object must reach, because every later run pays for the object.
	minOptionalGain = 10
	// maxOptionalSteps is how many steps such an object may add to a run, or half the run if that is more.
	maxOptionalSteps = 400
)

// A proposer derives needs and their candidates from a run.
type proposer struct {
	log     *render.Log
	subject *OperatorUnderTest
	// chosen are the samples whose search has ended.
	chosen []*discover.Sample
}

// needs returns what a run lacked, the most certain first.
func (p *proposer) needs(t *trial) []need {
	if t.invalid != nil {
		return []need{omissions(t, t.Sample.Accompanying())}
	}
	all := slices.Concat(p.flags(t), p.podInputs(t), p.subcommands(t))
	if t.Stage == guess.NoVerdict {
		return all
	}
	lacked := supply.Prerequisites(p.subject.Operator, &t.Sample, t.Result)
	objects := p.objects(t, lacked)
	if t.Healthy() {
		return slices.Concat(p.nodes(t), p.tasks(t), objects, p.neighbours(t), p.optionalObjects(t, lacked))
	}
	c := p.complaintAbout(t)
	return slices.Concat(all, p.inherited(t), p.nodes(t), p.tasks(t), c.namedContent(), c.labels(), objects, p.neighbours(t), c.unnamedContent(), []need{omissions(t, c.suspects())})
}

// inherited returns the need for the guesses that another kind's sample has got, if that sample accompanies this one.
// The Cluster of a Backup needs the same Secret as it does alone.
func (p *proposer) inherited(t *trial) []need {
	next, changed := t.setup, false
	for _, other := range p.chosen {
		if next.sample.Has(&other.RepositoryObject) && next.sample.Inherit(other) {
			changed = true
		}
	}
	if !changed {
		return nil
	}
	return []need{{Key: "inherited", Candidates: func() []candidate {
		return []candidate{{What: "the objects that were guessed for the related kinds", Setup: next}}
	}}}
}

// objects returns the needs for the objects that a run has lacked. Only a sample that is not healthy needs the optional ones.
func (p *proposer) objects(t *trial, lacked []supply.Need) (all []need) {
	for _, n := range lacked {
		if !n.IsOptional || !t.Healthy() {
			all = append(all, need{Key: keyOf(n.Want), Candidates: func() []candidate { return p.supplies(t, n.Want, 0) }})
		}
	}
	return all
}

func keyOf(want discover.Want) string { return fmt.Sprint(want.Kind, want.Namespace, want) }

// optionalObjects returns the needs for the objects that the operator looked for, although the sample is healthy without
// them. Custom objects and workloads come first, because they usually switch on a whole feature.
func (p *proposer) optionalObjects(t *trial, lacked []supply.Need) (all []need) {
	var features, others []discover.Want
	for _, n := range lacked {
		switch {
		case !n.IsOptional:
		case n.Kind.Custom || n.Name == "" && n.Selector == "":
			features = append(features, n.Want)
		default:
			others = append(others, n.Want)
		}
	}
	wants := slices.Concat(features, others)
	for _, want := range wants[:min(len(wants), maxOptional)] {
		all = append(all, need{Key: keyOf(want), Speculative: true, Candidates: func() []candidate {
			found := p.supplies(t, want, minOptionalGain)
			return found[:min(len(found), 1)]
		}})
	}
	return all
}

// supplies returns the candidates that add an object for a want. It reports a selector that nothing can match.
func (p *proposer) supplies(t *trial, want discover.Want, gain int) (all []candidate) {
	supplies, err := p.subject.Operator.Supplies(&t.Sample, want)
	if err != nil && p.log.FirstTime(want) {
		p.log.Notifyf(render.Missing, "%s for the %s, but nothing can match that selector: %v", want, t.Sample.GetKind(), err)
	}
	for _, supply := range supplies {
		ref := supply.Object.Ref()
		if supply.Initial && supply.Object.Object["status"] == nil && !want.Kind.Custom && t.Stage == guess.Admitted {
			continue // only the operator's start could tell this object from one that the user creates
		}
		next := t.setup
		if !next.sample.Add(asGuess(supply, want), diagnose.Exists(t.trace)) {
			continue
		}
		next.invented = next.invented || isInvented(supply)
		all = append(all, candidate{What: want.String(), Setup: next, Gain: gain, Usable: func(a *Attempt) bool {
			if gain > 0 && a.Steps-t.Steps > max(maxOptionalSteps, t.Steps/2) {
				return false
			}
			return a.Stage != guess.NoVerdict && diagnose.Exists(a.trace)(ref) && !diagnose.TookOver(diagnose.Processes(p.subject.Operator), a.trace, ref, want.Kind.Custom)
		}})
	}
	return all
}

// asGuess returns a supply whose objects say why they were added.
func asGuess(supply discover.WantedObject, want discover.Want) discover.WantedObject {
	o := &supply.Object
	o.Guess = &objects.Accompaniment{Text: engine.Ref{Kind: o.GetKind(), Namespace: want.Namespace, Name: o.GetName()}.String(), Why: "which the operator looks for"}
	if want.Selector != "" {
		o.Guess.Why = "which matches the selector " + want.Selector
	}
	if want.Kind.Custom && o.Object["status"] != nil {
		o.Guess.Text += " with a ready status"
	}
	supply.Related = slices.Clone(supply.Related)
	for i := range supply.Related {
		other := &supply.Related[i]
		other.Guess = &objects.Accompaniment{Text: other.Ref().String(), Why: "which the " + o.GetKind() + " refers to"}
	}
	return supply
}

// isInvented reports whether a supply has content that the operator might reasonably reject. A Node, a Namespace and
// an unchanged object of the repository have no such content.
func isInvented(supply discover.WantedObject) bool {
	return slices.ContainsFunc(append([]objects.RepositoryObject{supply.Object}, supply.Related...), func(o objects.RepositoryObject) bool {
		return o.GetKind() != "Node" && o.GetKind() != "Namespace" && (o.From == "" || o.Object["status"] != nil)
	})
}

// neighbours returns the needs for controllers of other projects, which would set the status of the operator's objects.
func (p *proposer) neighbours(t *trial) (all []need) {
	if t.State == coverage.Ready {
		return nil
	}
	for _, kind := range diagnose.Unattended(p.subject.Operator, &t.Sample, t.trace) {
		all = append(all, need{Key: "neighbour " + kind.String(), Candidates: func() []candidate {
			entry := statusNeighbour(p.subject.Operator, kind)
			if entry == nil {
				return nil
			}
			next, g := t.setup, p.subject.neighbourGuess(entry)
			next.neighbours, next.guesses, next.invented = slices.Concat(next.neighbours, []any{entry}), slices.Concat(next.guesses, []Guess{g}), true
			return []candidate{{What: g.Text, Setup: next}}
		}})
	}
	return all
}

// omissions returns the need to do without one of some accompanying objects, or without all of them. Leaving an object
// out must get the sample admitted or ready, because it could otherwise just hide a failure.
func omissions(t *trial, omittable []objects.RepositoryObject) need {
	without := func(what string, omittable ...objects.RepositoryObject) candidate {
		next := t.setup
		for _, o := range omittable {
			next.sample.Omit(o.GetKind(), o.GetName())
		}
		return candidate{What: "leaving out " + what, Setup: next, Usable: t.isSurpassedBy}
	}
	return need{Key: fmt.Sprint("omit ", len(t.Sample.Omitted)), Speculative: true, Candidates: func() (all []candidate) {
		for _, o := range omittable {
			all = append(all, without(o.Ref().String(), o))
		}
		if len(omittable) > 1 && t.Stage != guess.Admitted {
			all = append(all, without("all those objects", omittable...))
		}
		return all
	}}
}
