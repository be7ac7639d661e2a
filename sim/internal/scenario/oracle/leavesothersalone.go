package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

var leavesOthersAloneOracle = Oracle{
	Name:      "leaves-others-alone",
	Holds:     "each object ends as it would alone",
	Fails:     "the operator does not leave other objects alone:",
	Premise:   "an unedited custom resource beside another of its kind, or a write of the controller to an object of another client",
	Describe:  describeDisturbance,
	SuitsCron: true,
	Proposals: historiesWithPeers,
	suspects:  (*judge).disturbances,
}

// historiesWithPeers returns the histories in which the user creates a peer, and may then edit and delete the peer.
func historiesWithPeers(s *action.Subject) (all []action.Proposal) {
	object := unstructured.Unstructured{Object: s.Manifest}
	peers := []action.CreatePeer{{Taken: action.ChildNames(s)}}
	if object.GetNamespace() != "" && s.Movable && len(object.GetOwnerReferences()) == 0 {
		peers = slices.Insert(peers, 0, action.CreatePeer{Namesake: true})
	}
	changes := action.OrdinaryChanges(s)
	for _, peer := range peers {
		edited := action.Sequence(peer, action.EditPeer{Changes: changes}, action.DeletePeer{})
		if len(changes) == 0 {
			edited = action.Sequence(peer, action.DeletePeer{})
		}
		peer.Changes = changes
		all = append(all,
			action.Proposal{History: edited, Priority: action.Contracts},
			action.Proposal{History: action.Sequence(peer), Priority: action.Environment},
		)
	}
	return all
}

// What disturbs an object: one with its name in another namespace, or any other of its kind.
const (
	byNamesake state.Change = "disturbed-by-namesake"
	byPeer     state.Change = "disturbed-by-peer"
)

// disturbances compares each object that the user only creates with a run in which its peers do not exist.
func (j *judge) disturbances() (all []state.Diff, reason run.Reason) {
	h, all := j.history, j.takeovers()
	for _, m := range j.specs() {
		peers := h.peersOf(m)
		switch {
		case len(peers) == 0 || len(m.edits) > 0 || m.fixed || len(h.disturbances) > 0:
			continue
		case h.refused:
			return all, RefusedEvent
		case h.scripted:
			return all, Scripted
		case h.editsInputOf(m):
			reason = EditedInput
			continue
		}
		j.hasPremise = true
		diffs, why := (&company{j, m, peers}).harm()
		if all = append(all, j.unclaimed(diffs)...); why != "" {
			reason = why
		}
	}
	return all, reason
}

// editsInputOf reports whether the user edits an object of another kind that a manifest names, directly or through
// other custom resources. An operator that does not watch a Secret, for example, sees its edit at the next reconcile,
// which a peer may rightly bring about.
func (h *userHistory) editsInputOf(m *manifest) bool {
	inputs, all := []*manifest{m}, h.live()
	for i := 0; i < len(inputs); i++ {
		if !state.IsCustom(inputs[i].final) {
			continue
		}
		fields := state.Flatten(inputs[i].final)
		for _, other := range all {
			if other.ref.Kind != m.ref.Kind && !slices.Contains(inputs, other) && fields.Names(other.ref.Name) {
				inputs = append(inputs, other)
			}
		}
	}
	return slices.ContainsFunc(inputs[1:], func(input *manifest) bool { return len(input.edits) > 0 })
}

// peersOf returns the other objects of a manifest's kind that the timeline creates. It returns none if one of the
// objects names another, because they are then meant to work together.
func (h *userHistory) peersOf(m *manifest) (peers []*manifest) {
	names := func(a, b *manifest) bool {
		return a.ref.Name != b.ref.Name && state.Flatten(a.final).Names(b.ref.Name) && !state.Flatten(b.final).Names(b.ref.Name)
	}
	for _, e := range h.kept {
		other := e.object
		if other == nil || other == m || other.given || other.ref.Kind != m.ref.Kind {
			continue
		}
		if names(m, other) || names(other, m) && !state.Flatten(other.final).Names(other.ref.Name) {
			return nil
		}
		peers = append(peers, other)
	}
	return peers
}

// A company is an object with its peers.
type company struct {
	*judge
	object *manifest
	peers  []*manifest
}

// alone returns a reference run without the peers.
func (c *company) alone(second bool) *reference {
	h := *c.history
	h.kept = slices.DeleteFunc(slices.Clone(h.kept), func(e keptEvent) bool { return slices.Contains(c.peers, e.object) })
	return c.referenceOf(&h, second)
}

// harm returns what the peers have done to the object's belongings.
func (c *company) harm() ([]state.Diff, run.Reason) {
	first := c.alone(false)
	if first.broken {
		return nil, InvalidInput
	}
	diffs := c.differences(first, c.ledger)
	if len(diffs) == 0 {
		return nil, ""
	}
	if c.isTurnedDown(first) {
		return nil, DeclinedEdit
	}
	second := c.alone(true)
	if second.broken || c.waited() == nil {
		return nil, Unfinished
	}
	// What two runs of the object alone disagree on is noise, such as a generated password.
	noise := (&state.Comparison{Expected: first.state, Found: second.state}).Diffs()
	diffs = alsoIn(diffs, c.differences(second, c.waited()))
	diffs = state.Where(diffs, func(d state.Diff) bool {
		return !slices.ContainsFunc(noise, func(n state.Diff) bool { return n.Key().Role == d.Key().Role && n.Field == d.Field })
	})
	by := byPeer
	if c.peers[0].ref.Name == c.object.ref.Name {
		by = byNamesake
	}
	for i := range diffs {
		diffs[i].Change = by
	}
	return diffs, ""
}

// comesLater reports whether a peer is created before the object.
func (c *company) comesLater() bool { return c.peers[0].step < c.object.step }

// isTurnedDown reports whether the operator may rightly not serve the object beside its peers. Two objects may claim
// the same host, for example, or a kind may allow only one. The status then says so, or the later object gets nothing.
func (c *company) isTurnedDown(alone *reference) bool {
	o := c.end.Objects[c.object.ref]
	if state.ReadinessOf(o.Content()).Ready {
		return false
	}
	complains := state.ProblemOf(o.Content()) != "" && state.ProblemOf(alone.state.Content(o.Ref)) == ""
	lacksRoom := c.end.Failing() && !c.end.PodsHealthy()
	return c.comesLater() && (complains || lacksRoom || len(descendants(c.end, o)) == 0)
}

// differences compares the object's belongings at the end of a run with those that it has alone.
func (c *company) differences(alone *reference, l *state.Ledger) (all []state.Diff) {
	root, end := alone.state.Objects[c.object.ref], l.End()
	if root == nil {
		return nil
	}
	own := descendants(alone.state, root)
	for _, o := range alone.state.Children() { // such as the ClusterRole shop-reader of the Site shop
		isNamed := state.HasWord(o.Ref.Name, root.Ref.Name, nil)
		if len(o.Owners()) == 0 && (isNamed || losesNamespace(o, l, root.Ref.Namespace)) && !slices.Contains(own, o) && !c.isPeer(o.Ref) {
			own = append(own, o)
		}
	}
	own = slices.DeleteFunc(own, c.isSharedBySpec)
	diffs := c.compare(&state.Comparison{Expected: alone.state, Found: end})
	for _, o := range own {
		diffs = append(diffs, foreignWrites(o, end.Objects[o.Ref])...)
	}
	for _, d := range diffs {
		if slices.Contains(own, d.ExpectedObject) && !d.Derived() && !onlyAdds(d) && (!c.comesLater() || c.isMixedUp(d, end)) {
			all = append(all, d)
		}
	}
	return append(all, c.deletions(own, alone, l)...)
}

// losesNamespace reports whether a cluster-scoped child names a namespace if the object is alone, and at some time no longer
// does in the run l with the peers. An example is one ClusterRoleBinding for all objects, whose subject each reconcile replaces.
func losesNamespace(alone *state.Object, l *state.Ledger, namespace string) bool {
	if alone.Ref.Namespace != "" || namespace == "" {
		return false
	}
	// A ServiceAccount may have the name of its namespace, as "default" does.
	mentions := func(r *state.ObjectVersion) int {
		return strings.Count(jsonobj.Format(r.Fields().Leaves), jsonobj.Format(namespace))
	}
	needed := mentions(alone.Last())
	names := func(r *state.ObjectVersion) bool { return mentions(r) >= needed }
	return needed > 0 && slices.ContainsFunc(l.Objects, func(o *state.Object) bool {
		first := slices.IndexFunc(o.Revisions, names)
		return o.Ref == alone.Ref && first >= 0 && slices.ContainsFunc(o.Revisions[first:], func(r *state.ObjectVersion) bool { return !names(r) })
	})
}

// isPeer reports whether a peer has a name. The operator may create an object of that name itself if the peer is absent.
func (c *company) isPeer(ref engine.Ref) bool {
	return slices.ContainsFunc(c.peers, func(peer *manifest) bool { return peer.ref == ref })
}

// foreignWrites returns what the operator has written into a claim that a StatefulSet has created. A Comparison leaves
// out the objects of Kubernetes' controllers.
func foreignWrites(alone, found *state.Object) (all []state.Diff) {
	if found == nil || found.Creator() != state.ByCluster || found.Ref.Kind != "PersistentVolumeClaim" {
		return nil
	}
	leaves := found.Last().Fields().Leaves
	for _, field := range slices.Sorted(maps.Keys(leaves)) {
		if by, _ := found.Writer(field); by == state.ByOperator && !state.Alike(alone.Last().Fields().Leaves[field], leaves[field], state.Blur) {
			all = append(all, state.NewDiff(alone, found, field))
		}
	}
	return slices.DeleteFunc(all, state.Diff.IsMasked)
}

// isSharedBySpec reports whether a child is named after a value that a peer's spec has too, such as the name of a
// cluster that both objects join. The user has then asked for the two to share the child.
func (c *company) isSharedBySpec(child *state.Object) bool {
	return slices.ContainsFunc(jsonobj.Texts(c.object.final["spec"]), func(text string) bool {
		return state.HasWord(child.Ref.Name, text, nil) && slices.ContainsFunc(c.peers, func(peer *manifest) bool {
			return (child.Ref.Namespace == "" || child.Ref.Namespace == peer.ref.Namespace) && slices.Contains(jsonobj.Texts(peer.initial["spec"]), text)
		})
	})
}

// onlyAdds reports whether a field has all that it has in a run alone, and more. An operator may rightly tell the
// objects of each other, or share a RoleBinding among them.
func onlyAdds(d state.Diff) bool {
	parts := func(value any) (all []string) {
		if text, is := value.(string); is {
			return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \n,;[]", r) })
		}
		items, _ := value.([]any)
		for _, item := range items {
			all = append(all, jsonobj.Format(item))
		}
		return all
	}
	had, has := parts(d.Expected), parts(d.Found)
	return d.Change == state.Extra || len(has) > len(had) && !slices.ContainsFunc(had, func(part string) bool { return !slices.Contains(has, part) })
}

// isMixedUp reports whether a difference of a later object is more than an allocation, such as the next free port:
// the object lacks a child, shares one with a peer, or has a peer's value. A child that suits both may keep its first owner.
func (c *company) isMixedUp(d state.Diff, end state.Snapshot) bool {
	if d.FoundObject == nil || d.FoundObject.Created() < c.object.step {
		return !strings.HasPrefix(d.Field, "metadata.ownerReferences")
	}
	return d.Change == state.Changed && slices.ContainsFunc(end.Children(), func(o *state.Object) bool {
		return o.Ref.Kind == d.Object.Kind && o.Created() < c.object.step && state.Equal(o.Last().Fields().Leaves[d.Field], d.Found)
	})
}

// deletions returns the belongings that the operator deletes after an action on a peer, and never without the peers.
// The end state need not show that, because the next reconcile of the object creates them again.
func (c *company) deletions(own []*state.Object, alone *reference, l *state.Ledger) (all []state.Diff) {
	for _, deleted := range deletedByOperator(l, max(c.peers[0].step, c.object.step)) {
		i := slices.IndexFunc(own, func(o *state.Object) bool { return o.Ref == deleted && o.Ref.Kind != "Job" && !state.IsFinished(o) })
		if i >= 0 && !slices.Contains(alone.deleted, deleted) && !c.comesLater() {
			all = append(all, breach(own[i], "", state.Recreated, nil, "deleted"))
		}
	}
	return all
}

// deletedByOperator returns the objects that the operator deletes from a step on.
func deletedByOperator(l *state.Ledger, from int) (all []engine.Ref) {
	steps := l.Trace.Steps
	for i := max(from, 0); i < len(steps); i++ {
		if p := steps[i].Point.Requested(); strings.HasPrefix(p.Verb, "delete") && l.ActorOf(p.Process) == state.ByOperator {
			for _, change := range steps[i].Changes {
				if !slices.Contains(all, change.Ref) {
					all = append(all, change.Ref)
				}
			}
		}
	}
	return all
}

func describeDisturbance(d state.Difference) Breach {
	if d.Change == takenOver {
		return describeTakeover(d)
	}
	b := Breach{Mistake: d.Object.Kind, Culprit: FieldWrite}
	other, verb := "a second object of its owner's kind", "changed"
	b.Remedy = "put the owner's name into the names and selectors of its children, and keep no state across objects"
	if d.Change == byNamesake {
		other = "its owner's namesake in another namespace"
		b.Remedy = "limit each list to the owner's namespace, and put the namespace into cluster-wide names and keys"
	}
	switch {
	case d.Field == "" && d.Found != nil:
		verb, b.Effect = "deleted", fmt.Sprintf("the operator deletes %s, which it does not without the other object", d.Object)
	case d.Field == "":
		verb, b.Effect = "missing", fmt.Sprintf("%s exists only without the other object", d.Object)
	default:
		// An operator that waits for its application may be at another point of a rollout, but never in a claim.
		b.Evident = d.Object.Kind == "PersistentVolumeClaim"
		if d.Change = state.Changed; d.Found == nil {
			d.Change = state.Missing
		}
		b.Effect = d.String()
	}
	b.Title = fmt.Sprintf("%s is %s because of %s", nameOf(d.Object), verb, other)
	return b
}

// takenOver is the change of a field that the operator manages without having changed it.
const takenOver state.Change = "taken-over"

// minTakenOver is the number of unchanged fields from which their values are no coincidence.
const minTakenOver = 2

// takeovers returns the objects of others that the operator reads and then applies as a whole. The operator then
// manages every field, so a field stays when its author removes it, and the author's next apply meets a conflict. An
// operator that adopts an object means to manage it.
func (j *judge) takeovers() (all []state.Diff) {
	for _, o := range j.end.Sorted() {
		if o.Creator() == state.ByOperator {
			continue
		}
		isByOperator := func(r *state.ObjectVersion) bool { return r.By == state.ByOperator }
		if !o.IsSpec() && slices.ContainsFunc(o.Revisions, isByOperator) {
			j.hasPremise = true
		}
		i := slices.IndexFunc(o.Revisions, func(r *state.ObjectVersion) bool {
			return r.By == state.ByOperator && r.Step > j.ledger.FirstUser && appliesAll(r) != ""
		})
		if i < 1 || appliesAll(o.Revisions[i-1]) != "" || len(o.Owners()) > len(jsonobj.Items(o.Revisions[0].Content, "metadata", "ownerReferences")) {
			continue
		}
		before, after := jsonobj.Map(o.Revisions[i-1].Content, "spec"), jsonobj.Map(o.Revisions[i].Content, "spec")
		unchanged := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(key string) bool { return !jsonobj.Equal(before[key], after[key]) })
		if len(unchanged) >= minTakenOver && appliesAll(o.Last()) != "" {
			all = append(all, breach(o, "spec", takenOver, appliesAll(o.Last()), strings.Join(unchanged, ", ")))
		}
	}
	return all
}

// appliesAll returns the field manager that has applied every field of a revision's spec, or "".
func appliesAll(r *state.ObjectVersion) string {
	keys := slices.Collect(maps.Keys(jsonobj.Map(r.Content, "spec")))
	for _, entry := range jsonobj.Items(r.Content, "metadata", "managedFields") {
		owned := jsonobj.Map(entry, "fieldsV1", "f:spec")
		if entry["operation"] == "Apply" && len(owned) > 0 && !slices.ContainsFunc(keys, func(key string) bool { return owned["f:"+key] == nil }) {
			return jsonobj.String(entry, "manager")
		}
	}
	return ""
}

func describeTakeover(d state.Difference) Breach {
	return Breach{
		Mistake: string(takenOver) + " " + d.Object.Kind,
		Title:   "the operator takes over the fields of " + nameOf(d.Object) + " that it does not change",
		Effect:  fmt.Sprintf("the field manager %v manages these fields of the spec of %s, which another client has set: %v", d.Expected, nameOf(d.Object), d.Found),
		Remedy:  "apply a new object that has only the operator's own fields, instead of the one that was read",
		Evident: true,
		Culprit: FieldWrite,
	}
}
