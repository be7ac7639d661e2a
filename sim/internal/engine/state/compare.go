package state

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A Comparison finds the differences between two states.
type Comparison struct {
	Expected, Found Snapshot
	// Later is true if found is a later state of the same run. Every change that the operator made
	// in between then counts. Otherwise the states are of two runs, in which the scheduler and
	// elections may have decided differently.
	Later bool
	// Masked lists the fields that differ, but that Diffs has left out.
	Masked []Masked

	// synonyms replaces the names that differ between two runs: those of nodes and of paired objects.
	synonyms   *strings.Replacer
	autoscaled []engine.Ref // see findAutoscaled
	usersTexts *[]string    // computed on demand by differsInUsersText
}

// RoleOf returns an object's name without its generated parts.
func RoleOf(o *Object) engine.Ref {
	role := o.Ref
	if prefix := jsonobj.String(o.Content(), "metadata", "generateName"); prefix != "" {
		role.Name = prefix + "*"
	}
	role.Name = Role(role.Name)
	return role
}

// numberedRole is like RoleOf, and also drops the serial numbers of pods and claims.
func numberedRole(o *Object) engine.Ref {
	role := RoleOf(o)
	if role.Kind == "Pod" || role.Kind == "PersistentVolumeClaim" {
		role.Name = ordinal.ReplaceAllString(role.Name, "-*")
	}
	return role
}

// Diffs returns the differences that count, one for each leaf or object.
func (c *Comparison) Diffs() (all []Diff) {
	pairs := c.pairs()
	var synonyms []string
	for _, p := range pairs {
		if p.ExpectedObject != nil && p.FoundObject != nil && (p.ExpectedObject.Ref != p.FoundObject.Ref || p.FoundObject.Ref.Kind == "Node") {
			synonyms = append(synonyms, p.ExpectedObject.Ref.Name, "*", p.FoundObject.Ref.Name, "*")
		}
	}
	c.synonyms, c.autoscaled = strings.NewReplacer(synonyms...), c.findAutoscaled()
	for _, p := range pairs {
		if p.ExpectedObject != nil && p.FoundObject != nil {
			all = append(all, c.fieldDiffs(p.ExpectedObject, p.FoundObject)...)
			continue
		}
		p.Object, p.Change = p.Either().Ref, Missing
		if p.FoundObject != nil {
			p.Change = Extra
		}
		if c.existenceCounts(p) {
			all = append(all, p)
		}
	}
	if c.Later {
		return all
	}
	for _, t := range c.Found.NewTroubles(c.Expected) {
		if t.object.Ref.Kind == "Pod" {
			all = append(all, Diff{Difference: Difference{Object: t.object.Ref, Change: Stuck, Expected: "ready", Found: t.what}, FoundObject: t.object})
		}
	}
	return all
}

// pairs matches the objects of both states by name, and the rest by role, newest first. It leaves out
// finished Jobs and pods, which are records of the past.
func (c *Comparison) pairs() (all []Diff) {
	isPast := func(o *Object) bool { return !o.Custom && IsFinished(o) }
	unmatched := map[engine.Ref][]*Object{}
	for _, o := range newestFirst(c.Found) {
		if !isPast(o) && (c.Expected.Objects[o.Ref] == nil || isPast(c.Expected.Objects[o.Ref])) {
			unmatched[numberedRole(o)] = append(unmatched[numberedRole(o)], o)
		}
	}
	for _, o := range newestFirst(c.Expected) {
		other := c.Found.Objects[o.Ref]
		if isPast(o) || other != nil && isPast(other) && o.Ref.Kind == "Job" {
			continue
		}
		if other == nil || isPast(other) {
			other = nil
			if role := numberedRole(o); len(unmatched[role]) > 0 {
				other, unmatched[role] = unmatched[role][0], unmatched[role][1:]
			}
		}
		all = append(all, Diff{ExpectedObject: o, FoundObject: other})
	}
	for _, role := range slices.SortedFunc(maps.Keys(unmatched), CompareRefs) {
		for _, o := range unmatched[role] {
			all = append(all, Diff{FoundObject: o})
		}
	}
	return all
}

func newestFirst(s Snapshot) []*Object {
	return slices.SortedFunc(maps.Values(s.Objects), func(a, b *Object) int {
		return cmp.Or(cmp.Compare(b.Created(), a.Created()), CompareRefs(a.Ref, b.Ref))
	})
}

// existenceCounts reports whether it matters that only one state has an object.
func (c *Comparison) existenceCounts(d Diff) bool {
	o := d.Either()
	if c.Later && d.Change == Missing && o.deleter == ByOperator && o.Terminating() {
		return true // the operator has removed a finalizer
	}
	if o.Creator() != ByOperator || o.Terminating() || IsFinished(o) || o.Startup || o.record && !c.Later {
		return false
	}
	other := c.Found
	if d.Change == Extra {
		other = c.Expected
	}
	if IsKept(o.Ref.Kind) && (d.Change == Extra || c.Later) || o.Ref.Kind == "Job" && !c.Later && d.Change == Missing {
		return false
	}
	role := RoleOf(o)
	if role == o.Ref || !hasRevisions(o.Ref.Kind) && jsonobj.Field(o.Content(), "metadata", "generateName") != nil {
		return true
	}
	// An old revision is one of several objects with the same role.
	return !slices.ContainsFunc(other.Sorted(), func(sibling *Object) bool { return RoleOf(sibling) == role })
}

func (c *Comparison) fieldDiffs(expected, found *Object) (all []Diff) {
	if expected.Last() == found.Last() || !found.IsSpec() && expected.touched == Never && found.touched == Never ||
		!c.Later && (found.Creator() == ByCluster || found.Terminating()) {
		return nil
	}
	if c.Later && found.Creator() == ByOperator && expected.UID() != found.UID() && expected.deleter == ByOperator {
		all = append(all, Diff{Difference{Object: found.Ref, Change: Recreated}, expected, found})
	}
	want, got := expected.Last().Fields().Leaves, found.Last().Fields().Leaves
	for _, field := range sets.List(sets.KeySet(want).Union(sets.KeySet(got))) {
		if Equal(want[field], got[field]) {
			continue
		}
		if d := NewDiff(expected, found, field); c.isEvidence(d) && c.isOperators(d) {
			all = append(all, d)
		}
	}
	return all
}

// NewDiff returns the difference in a field that is not the same in both objects.
func NewDiff(expected, found *Object, field string) Diff {
	d := Difference{Object: found.Ref, Field: field, Change: Changed, Expected: expected.Last().Fields().Leaves[field], Found: found.Last().Fields().Leaves[field]}
	switch {
	case d.Expected == nil:
		d.Change = Extra
	case d.Found == nil:
		d.Change = Missing
	}
	return Diff{d, expected, found}
}

// isOperators reports whether the operator answers for a difference: the operator wrote the field on one side, and
// nobody overwrote the field on either. Writer tells what managedFields would, also for a field that was removed.
func (c *Comparison) isOperators(d Diff) bool {
	if d.FoundObject.IsSpec() && IsStatus(d.Field) {
		return true
	}
	if d.FoundObject.IsSpec() && (strings.HasPrefix(d.Field, "spec.") || strings.HasPrefix(d.Field, "metadata.")) {
		return false
	}
	foundBy, foundLater := d.FoundObject.Writer(d.Field)
	if c.Later {
		return foundBy == ByOperator
	}
	expectedBy, expectedLater := d.ExpectedObject.Writer(d.Field)
	if foundLater && foundBy != ByOperator || expectedLater && expectedBy != ByOperator {
		return false
	}
	return foundBy == ByOperator || expectedBy == ByOperator
}
