package oracle

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A manifest is one of the user's objects, with all edits applied.
type manifest struct {
	ref            engine.Ref
	initial, final map[string]any
	given          bool
	// fixed is true for an initial object that other initial state depends on, such as a Node or an
	// object with a status. Its events stay in the folded timeline, unless they cancel out.
	fixed   bool
	deleted bool
	step    int   // the step that first applies it
	edits   []int // the steps that change it
}

// A deletion is the user's deletion of one of the user's objects.
type deletion struct {
	object *state.Object
	step   int
	orphan bool
}

// A disturbance is an event that damages a child, a pod or a node.
type disturbance struct {
	ref  engine.Ref
	step int
	edit bool // the object is changed, not lost
}

// A keptEvent is an event that the folded timeline may repeat.
type keptEvent struct {
	at     time.Duration
	do     event.Action
	object *manifest // the object that the event creates or changes, or nil
}

// A userHistory is what the user did in a run.
type userHistory struct {
	scenario     *scenario.Scenario
	ledger       *state.Ledger
	manifests    map[engine.Ref]*manifest
	kept         []keptEvent
	edits        []int // the steps in which the user changed the desired state of an existing object
	deletions    []deletion
	disturbances []disturbance
	namespaces   []string // the deleted namespaces
	lastStep     int      // the last step of the user, or given
	differs      bool     // the folded timeline differs from the scenario's
	refused      bool     // an event failed
	scripted     bool     // the user plays another controller in a way that a reference run cannot repeat
	nodesOut     bool     // a node ends cordoned, lost or deleted
}

// fold sorts the events of a run into manifests, deletions and disturbances.
func fold(s *scenario.Scenario, events []run.DoneEvent, l *state.Ledger) *userHistory {
	h := &userHistory{scenario: s, ledger: l, manifests: map[engine.Ref]*manifest{}, lastStep: state.BeforeStart}
	h.addGiven()
	times := map[string]time.Duration{}
	var at time.Duration
	for _, e := range events {
		if e.Step >= len(l.Trace.Steps) {
			continue
		}
		ev := &s.Timeline[e.Index]
		// The time as written does not depend on the faults, so that their runs share a reference.
		switch {
		case ev.At != nil:
			at = max(at, *ev.At)
		case ev.Once != "":
			at = max(at, times[ev.Once]+ev.After)
		default:
			at = max(at, (l.Trace.Steps[e.Step].At + time.Second - 1).Truncate(time.Second))
		}
		times[ev.Name] = at
		if _, isMark := ev.Do.(*event.Mark); e.Failed {
			h.refused = true
		} else if !isMark {
			if ev.Name == action.UndoEvent {
				h.undo(ev.Do, e.Step)
			}
			h.add(ev.Do, at, e.Step)
			h.lastStep = e.Step
		}
	}
	h.cancelOut()
	h.createReferencedFirst()
	return h
}

func (h *userHistory) addGiven() {
	owners := map[string]bool{}
	for _, o := range h.scenario.Given.Objects {
		for _, owner := range jsonobj.Items(o.Content, "metadata", "ownerReferences") {
			owners[jsonobj.String(owner, "name")] = true
		}
	}
	for _, o := range h.scenario.Given.Objects {
		ref := engine.ParseKey(o.Kind, o.Key())
		if jsonobj.Field(o.Content, "metadata", "ownerReferences") == nil {
			fixed := len(jsonobj.Map(o.Content, "status")) > 0 || owners[ref.Name] || ref.Kind == "Node" || ref.Kind == "Pod"
			h.manifests[ref] = &manifest{ref: ref, initial: o.Content, final: o.Content, given: true, fixed: fixed, step: state.BeforeStart}
		}
	}
}

// add classifies an event that succeeded.
func (h *userHistory) add(do event.Action, at time.Duration, step int) {
	point := do.Point("")
	ref := engine.ParseKey(point.Kind, point.Object)
	keep := keptEvent{at: at, do: do, object: h.manifests[ref]}
	switch e := do.(type) {
	case *event.Apply:
		if keep.object == nil && h.ledger.Find(ref, step) == nil && ref.Name != "" {
			keep.object = &manifest{ref: ref, initial: e.Object.Content, final: e.Object.Content, step: step}
			h.manifests[ref], h.kept = keep.object, append(h.kept, keep)
			return
		}
		h.edit(keep, ref, step, func(map[string]any) map[string]any { return e.Object.Content })
	case *event.Patch:
		if keep.object != nil && keep.object.deleted && setsOnlyFinalizers(e.Merge) {
			return // the removal of a finalizer completes a deletion
		} else if e.Subresource == "" {
			h.edit(keep, ref, step, func(old map[string]any) map[string]any { return jsonobj.MergePatch(old, e.Merge) })
		} else if ref.Kind == "Pod" {
			h.disturb(ref, step, false)
		} else {
			isTransient := ref.Kind != "Node" && !h.statusLasts(ref, step)
			h.scripted = h.scripted || isTransient
			h.kept = append(h.kept, keptEvent{at: at, do: do})
		}
	case *event.Delete:
		h.delete(e, at, step)
	case *event.Bind:
		h.scripted = true
	case *event.Crash:
		h.interrupt(keep, e.Process)
	case *event.Restart:
		if e.Reconfigures() { // the reference run has to end with the same configuration
			h.kept = append(h.kept, keep)
		} else {
			h.interrupt(keep, e.Process)
		}
	case *event.SystemOutage:
		h.differs = true
	case *event.Uncordon, *event.RecoverNode:
		h.restoreNode(keep, ref, step)
	default:
		if ref.Kind == "Pod" {
			h.disturb(ref, step, false)
		} else {
			h.kept = append(h.kept, keptEvent{at: at, do: do})
		}
	}
}

// undo drops the patch that an event undoes, if the reference run would repeat that patch. The patches of a manifest need no
// such help, because the reference run gets their result.
func (h *userHistory) undo(do event.Action, step int) {
	own := do.Point("")
	for i, e := range slices.Backward(h.kept) {
		_, isPatch := e.do.(*event.Patch)
		if p := e.do.Point(""); isPatch && e.object == nil && p.Kind == own.Kind && p.Object == own.Object && p.Detail == own.Detail {
			h.kept, h.edits, h.differs = slices.Delete(h.kept, i, i+1), append(h.edits, step), true
			return
		}
	}
}

func setsOnlyFinalizers(merge map[string]any) bool {
	metadata := jsonobj.Map(merge, "metadata")
	_, sets := metadata["finalizers"]
	return sets && len(metadata) == 1 && len(merge) == 1
}

// statusLasts reports whether the object that gets a status in a step keeps its spec from then on, and has had no other
// spec before. The reference run repeats the write, and then has the same world. A status that describes an object which
// is later replaced or edited would describe another object there.
func (h *userHistory) statusLasts(ref engine.Ref, step int) bool {
	o := h.ledger.Find(ref, step)
	return o != nil && o.Custom && o.Deleted == state.Never && !slices.ContainsFunc(o.Revisions, func(r *state.ObjectVersion) bool {
		return !jsonobj.Equal(r.Content["spec"], o.Content()["spec"])
	})
}

func (h *userHistory) disturb(ref engine.Ref, step int, edit bool) {
	h.disturbances, h.differs = append(h.disturbances, disturbance{ref, step, edit}), true
}

func (h *userHistory) interrupt(e keptEvent, process string) {
	if h.ledger.ActorOf(process) == state.ByOperator {
		h.differs = true
	} else {
		h.kept = append(h.kept, keptEvent{at: e.at, do: e.do})
	}
}

func (h *userHistory) edit(e keptEvent, ref engine.Ref, step int, change func(map[string]any) map[string]any) {
	m := e.object
	if m == nil {
		if o := h.ledger.Find(ref, step); o == nil || ref.Kind == "Node" || ref.Kind == "Namespace" {
			h.kept = append(h.kept, e)
		} else {
			h.disturb(ref, step, true)
		}
		return
	}
	if m.deleted && !m.fixed {
		h.recreate(m, e.at)
	}
	m.final, m.deleted, m.edits = change(m.final), false, append(m.edits, step)
	if m.fixed {
		h.kept = append(h.kept, e)
	} else {
		h.differs = true
	}
	if ref.Kind != "Node" {
		h.edits = append(h.edits, step)
	}
}

// recreate moves the creation of an object to the time at which the user creates it again, if a Node has changed in between.
// The first object may rightly have kept a Node that the second cannot get, such as one that has lost its labels.
func (h *userHistory) recreate(m *manifest, at time.Duration) {
	i := slices.IndexFunc(h.kept, func(e keptEvent) bool { return e.object == m })
	if i >= 0 && slices.ContainsFunc(h.kept[i:], func(e keptEvent) bool { return e.do.Point("").Kind == "Node" }) {
		creation := keptEvent{at, h.kept[i].do, m}
		h.kept = append(slices.Delete(h.kept, i, i+1), creation)
	}
}

func (h *userHistory) delete(e *event.Delete, at time.Duration, step int) {
	refs := []engine.Ref{engine.ParseKey(e.Kind, e.Name)}
	if e.Selector != "" {
		refs = nil
		for _, c := range h.ledger.Trace.Steps[step].Changes {
			refs = append(refs, c.Ref)
		}
	}
	for _, ref := range refs {
		one := *e
		one.Name, one.Selector = ref.Key(), ""
		switch o := h.ledger.Find(ref, step); {
		case o == nil || ref.Kind != e.Kind:
		case ref.Kind == "Node":
			h.kept, h.nodesOut = append(h.kept, keptEvent{at: at, do: &one}), true
		case ref.Kind == "Namespace" && o.Creator() != state.ByOperator:
			h.deleteNamespace(ref, at, step)
		case h.manifests[ref] != nil:
			h.deleteManifest(h.manifests[ref], &one, at, step)
		default:
			h.disturb(ref, step, false)
		}
	}
}

func (h *userHistory) deleteManifest(m *manifest, e *event.Delete, at time.Duration, step int) {
	if o := h.ledger.Find(m.ref, step); o != nil {
		h.deletions = append(h.deletions, deletion{o, step, e.Propagation == "Orphan"})
	}
	if m.deleted = true; m.fixed {
		h.kept = append(h.kept, keptEvent{at, e, m})
	} else {
		h.differs = true
	}
}

func (h *userHistory) deleteNamespace(namespace engine.Ref, at time.Duration, step int) {
	h.namespaces = append(h.namespaces, namespace.Name)
	for _, ref := range slices.SortedFunc(maps.Keys(h.manifests), state.CompareRefs) {
		o := h.ledger.Find(ref, step)
		if ref.Namespace != namespace.Name || o == nil {
			continue
		}
		if o.Deleted != state.Never || o.Terminating() {
			h.deleteManifest(h.manifests[ref], &event.Delete{Kind: ref.Kind, Name: ref.Key()}, at, step)
		}
	}
}

// outage returns the node that an event takes out of service, and whether the node is lost.
func outage(do event.Action) (node string, lost bool) {
	switch e := do.(type) {
	case *event.Cordon:
		return e.Node, false
	case *event.Drain:
		return e.Node, false
	case *event.LoseNode:
		return e.Node, true
	}
	return "", false
}

// restoreNode handles an event that returns a node to service. The event and the outage before it cancel out, so the
// reference run has neither.
func (h *userHistory) restoreNode(e keptEvent, ref engine.Ref, step int) {
	_, recovers := e.do.(*event.RecoverNode)
	before := len(h.kept)
	h.kept = slices.DeleteFunc(h.kept, func(k keptEvent) bool {
		node, lost := outage(k.do)
		return node == ref.Name && lost == recovers
	})
	if len(h.kept) < before {
		h.disturb(ref, step, false)
	} else {
		h.kept = append(h.kept, keptEvent{at: e.at, do: e.do})
	}
}

// cancelOut drops the edits of a fixed object that ends as it began, such as a label that is added to a Node and
// removed again. It also notes whether a node stays out of service.
func (h *userHistory) cancelOut() {
	h.kept = slices.DeleteFunc(h.kept, func(e keptEvent) bool {
		if node, _ := outage(e.do); node != "" {
			h.nodesOut = true
		}
		m := e.object
		reverted := m != nil && m.fixed && !m.deleted && maps.EqualFunc(state.Flatten(m.initial).Leaves, state.Flatten(m.final).Leaves, state.Equal)
		h.differs = h.differs || reverted
		return reverted
	})
}

// refersTo reports whether a manifest names another one that does not name it in turn.
func (m *manifest) refersTo(other *manifest) bool {
	reachable := m.ref.Namespace == other.ref.Namespace || m.ref.Namespace == "" || other.ref.Namespace == ""
	return m != other && reachable && state.IsCustom(m.final) && state.Flatten(m.final).Names(other.ref.Name) && !state.Flatten(other.final).Names(m.ref.Name)
}

// createReferencedFirst moves the creation of an object before that of the first object that refers to it. A user who
// creates a missing Secret later has corrected a mistake, so that step counts as an edit.
func (h *userHistory) createReferencedFirst() {
	creates := func(e keptEvent) bool { return e.object != nil && !e.object.given && !e.object.deleted }
	for i, e := range h.kept {
		if !creates(e) {
			continue
		}
		first := slices.IndexFunc(h.kept[:i], func(earlier keptEvent) bool {
			return creates(earlier) && earlier.at < e.at && h.awaits(earlier, e)
		})
		if first >= 0 {
			e.at = h.kept[first].at
			copy(h.kept[first+1:], h.kept[first:i])
			h.kept[first], h.edits, h.differs = e, append(h.edits, e.object.step), true
		}
	}
	slices.Sort(h.edits)
}

// folded returns the scenario in which each object is created as it ends up. Its events are late by
// the given delay. It has no faults, no checks and no end yet.
func (h *userHistory) folded(late time.Duration) *scenario.Scenario {
	s := *h.scenario
	s.Timeline, s.Informers, s.Schedule, s.Expect, s.Seed, s.Grace, s.Until, s.Given.Objects = nil, nil, nil, nil, nil, 0, 0, nil
	for _, o := range h.scenario.Given.Objects {
		m := h.manifests[engine.ParseKey(o.Kind, o.Key())]
		if m != nil && !m.fixed {
			o.Content = m.final
		}
		if m == nil || m.fixed || !m.deleted {
			s.Given.Objects = append(s.Given.Objects, o)
		}
	}
	for _, e := range h.kept {
		if m := e.object; m != nil && !m.fixed {
			if m.deleted {
				continue
			}
			e.do = &event.Apply{Object: &syntax.Object{Kind: m.ref.Kind, Content: m.final}}
		}
		s.Until = e.at + late
		s.Timeline = append(s.Timeline, scenario.Event{At: new(s.Until), Do: e.do})
	}
	return &s
}

// lastEdit returns the last step in which the user changed an existing object, or else the user's
// last step.
func (h *userHistory) lastEdit() int {
	if len(h.edits) == 0 {
		return h.lastStep
	}
	return h.edits[len(h.edits)-1]
}

// live returns the manifests that are not deleted in the end.
func (h *userHistory) live() []*manifest {
	all := slices.SortedFunc(maps.Values(h.manifests), func(a, b *manifest) int { return cmp.Or(a.step-b.step, state.CompareRefs(a.ref, b.ref)) })
	return slices.DeleteFunc(all, func(m *manifest) bool { return m.deleted })
}

// writesStatus reports whether the timeline writes a status, as the controller of an input would.
func (h *userHistory) writesStatus() bool {
	return slices.ContainsFunc(h.kept, func(e keptEvent) bool { return e.do.Point("").Detail == "status" })
}
