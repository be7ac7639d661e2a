package upgrade

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// maxEffects is how many differences a hazard lists.
const maxEffects = 3

// leftovers returns the ways in which the cluster ends unlike a fresh installation: one hazard for each kind of
// child that is left behind, and one for all other differences.
func (t *UpgradeTrial) leftovers() (all []Hazard) {
	if len(t.Fresh) < 2 {
		return nil
	}
	fresh := [2]oracle.State{t.Fresh[0].End(), t.Fresh[1].End()}
	again, random := oracle.Compare(fresh[1], t.after, t.Waivers), behaviour.Differences(fresh[0], fresh[1])
	var others []oracle.Difference
	for _, d := range oracle.Compare(fresh[0], t.after, t.Waivers) {
		same := func(other oracle.Difference) bool { return behaviour.KeyOf(other) == behaviour.KeyOf(d) }
		switch {
		case !slices.ContainsFunc(again, same) || slices.ContainsFunc(random, same):
		case d.Field != "" || d.Change != oracle.Extra:
			others = append(others, d)
		case !slices.ContainsFunc(all, func(h Hazard) bool { return h.Object.Kind == d.Object.Kind }):
			all = append(all, t.orphan(d))
		}
	}
	if len(others) == 0 {
		return all
	}
	first := others[0]
	h := Hazard{
		Type: Diverges, Object: first.Object, Field: first.Path(), Rank: consequence.NeverRecovers,
		Title: fmt.Sprintf("After the %s, %s %s is unlike that of a fresh installation", t.event(), first.Object.Kind, first.Object.Name),
		Cause: []string{t.actor() + " does not bring existing objects to what it would create"},
	}
	for _, d := range others[:min(len(others), maxEffects)] {
		h.Effect = append(h.Effect, d.String())
	}
	return append(all, h)
}

func (t *UpgradeTrial) orphan(d oracle.Difference) Hazard {
	h := Hazard{
		Type: Orphaned, Object: d.Object, Rank: consequence.Wasteful,
		Title:  fmt.Sprintf("The %s leaves %s %s behind", t.event(), d.Object.Kind, d.Object.Name),
		Effect: []string{"it stays, though a fresh installation does not have it"},
		Cause:  []string{t.actor() + " neither manages nor deletes it"},
	}
	for _, other := range t.after.Created() {
		if other.Kind == d.Object.Kind && other != d.Object && t.before.Content(other) == nil {
			h.Effect = []string{fmt.Sprintf("there are two: %s creates %s %s beside it", t.actor(), other.Kind, other.Name)}
			steps := t.steps()
			for i := range steps {
				if len(steps[i].Changes) > 0 && steps[i].Changes[0].Ref == other && h.Callers == nil {
					h.Callers = callersOf(&steps[i])
				}
			}
			break
		}
	}
	return h
}
