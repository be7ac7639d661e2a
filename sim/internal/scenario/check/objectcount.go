package check

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An objectGroup identifies objects of one kind that are counted together: those with the same
// owner, or those that the same process created.
type objectGroup struct {
	kind  string
	owner engine.Ref
	by    string
}

// An objectCounter tracks which objects exist during a run and which groups they belong to.
// Terminating objects count as deleted.
type objectCounter struct {
	uids    map[string]engine.Ref
	makers  map[engine.Ref]string
	members map[objectGroup][]engine.Ref
}

func newObjectCounter(t *engine.Trace) *objectCounter {
	c := &objectCounter{uids: map[string]engine.Ref{}, makers: map[engine.Ref]string{}, members: map[objectGroup][]engine.Ref{}}
	for i := range t.Given {
		c.apply("", &t.Given[i])
	}
	return c
}

// makerOf returns the process to which a change of a step is due. That is no process for the default ServiceAccount and the
// ConfigMap kube-root-ca.crt, which Kubernetes adds to a new namespace in the same step.
func makerOf(s *engine.Step, change *engine.Change) string {
	if s.Point.Kind == "Namespace" && change.Ref.Kind != s.Point.Kind {
		return ""
	}
	return s.Point.Process
}

// apply records a change made by process and returns the groups that grew.
func (c *objectCounter) apply(process string, change *engine.Change) (grown []objectGroup) {
	ref := change.Ref
	before := c.groupsOf(ref, change.Before)
	if uid, ok := metadataOf(change.After)["uid"].(string); ok {
		c.uids[uid] = ref
	}
	if change.Type == engine.Added {
		c.makers[ref] = process
	}
	if change.After == nil {
		c.orphan(ref)
	}
	after := c.groupsOf(ref, change.After)
	for _, f := range before {
		if !slices.Contains(after, f) {
			c.members[f] = slices.DeleteFunc(c.members[f], func(r engine.Ref) bool { return r == ref })
		}
	}
	for _, f := range after {
		if !slices.Contains(c.members[f], ref) {
			c.members[f] = append(c.members[f], ref)
			grown = append(grown, f)
		}
	}
	return grown
}

// orphan drops the groups of a deleted owner. Their members await garbage collection and must not
// count against a new owner with the same name.
func (c *objectCounter) orphan(owner engine.Ref) {
	maps.DeleteFunc(c.uids, func(_ string, ref engine.Ref) bool { return ref == owner })
	maps.DeleteFunc(c.members, func(f objectGroup, _ []engine.Ref) bool { return f.by == "" && f.owner == owner })
}

// groupsOf returns the groups that a revision of an object belongs to.
func (c *objectCounter) groupsOf(ref engine.Ref, r engine.Revision) (all []objectGroup) {
	if r == nil || isBeingDeleted(r) {
		return nil
	}
	if maker := c.makers[ref]; maker != "" {
		all = append(all, objectGroup{kind: ref.Kind, by: maker})
	}
	for _, uid := range jsonobj.OwnerUIDs(r.Content()) {
		if owner, known := c.uids[uid]; known {
			all = append(all, objectGroup{kind: ref.Kind, owner: owner})
		}
	}
	return all
}

// A peak records that the number of objects that one Bound counts reached a new maximum.
type peak struct {
	at    time.Duration
	count int
}

// Highest derives bounds from reference runs. For each kind that process created, it returns the
// peak number of objects per owner, and also the peak per process if some objects have no owner. If
// every is not 0, it is the interval of a periodic job, and the bounds may grow with time.
func Highest(process string, runs []*engine.Trace, every time.Duration) (all []Bound) {
	heights := map[Bound][]peak{}
	made := map[Bound]bool{}     // whether process created an object that the bound counts
	orphans := map[string]bool{} // the kinds that have objects without an owner
	for _, t := range runs {
		c := newObjectCounter(t)
		highest := map[Bound]int{}
		for i := range t.Steps {
			s := &t.Steps[i]
			for j := range s.Changes {
				change := &s.Changes[j]
				maker := makerOf(s, change)
				its := maker == process && isSignificant(*change)
				grown := c.apply(maker, change)
				for _, f := range grown {
					if b, count := f.bound(), len(c.members[f]); count > highest[b] {
						highest[b] = count
						heights[b] = append(heights[b], peak{s.At, count})
					}
					made[f.bound()] = made[f.bound()] || its
				}
				if change.Type == engine.Added && its {
					orphans[change.Ref.Kind] = orphans[change.Ref.Kind] || len(grown) == 1
				}
			}
		}
	}
	for b, seen := range heights {
		if made[b] && (b.Under != "" || orphans[b.Kind]) {
			b.fit(seen, every)
			all = append(all, b)
		}
	}
	slices.SortFunc(all, func(a, b Bound) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Under, b.Under)) })
	return all
}

// Instead returns a copy of bounds in which each is replaced by the matching one in others, if any.
// fewer reports whether a replacement is lower.
func Instead(bounds, others []Bound) (all []Bound, fewer bool) {
	all = slices.Clone(bounds)
	for i, b := range bounds {
		same := func(o Bound) bool { return o.Kind == b.Kind && o.Under == b.Under && o.By == b.By }
		if j := slices.IndexFunc(others, same); j >= 0 {
			all[i] = others[j]
			fewer = fewer || all[i].Every == b.Every && all[i].Count < b.Count
		}
	}
	return all, fewer
}

// fit sets b to the lowest bound that allows all observed peaks.
func (b *Bound) fit(seen []peak, every time.Duration) {
	first := slices.MinFunc(seen, func(a, b peak) int { return cmp.Compare(a.at, b.at) }).at
	most, soon := 0, 0
	for _, h := range seen {
		if most = max(most, h.count); h.at < first+every {
			soon = max(soon, h.count)
		}
	}
	b.Count = most
	if every == 0 || most == soon {
		return
	}
	// Periodic jobs have a resolution of one second, and other runs may be up to that much faster.
	b.Every.Duration, b.From.Duration = every, max(0, first.Truncate(time.Second)-time.Second)
	for b.Count = 1; slices.ContainsFunc(seen, func(h peak) bool { return h.count > b.at(h.at) }); {
		b.Count++
	}
}

// bound returns the key of the Bound that applies to the group: it has no count, and only the kind
// of the owner.
func (f *objectGroup) bound() Bound { return Bound{Kind: f.kind, Under: f.owner.Kind, By: f.by} }
