package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// FinalState returns the objects that a process wrote and that exist at the end of every run, reduced to the fields
// on which all runs agree. Runs with different seeds and latencies thus measure which fields are noise. Of the
// metadata, it keeps the owners, labels and finalizers that the process wrote.
func FinalState(process string, runs []*engine.Trace) (all []map[string]any) {
	var ends []map[engine.Ref]map[string]any
	for _, run := range runs {
		written, end := writtenBy(process, run)
		contents := map[engine.Ref]map[string]any{}
		targets := end.scaleTargets()
		for _, o := range written {
			contents[o.Ref] = withMetadata(o, end.lastingMetadata(o))
			withoutReplicas(o, contents[o.Ref], targets)
		}
		ends = append(ends, contents)
	}
	refs := slices.SortedFunc(maps.Keys(ends[0]), func(a, b engine.Ref) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Key(), b.Key()))
	})
	for _, ref := range refs {
		agreed := ends[0][ref]
		for _, end := range ends[1:] {
			both, _ := Common(agreed, end[ref])
			agreed, _ = both.(map[string]any)
		}
		if agreed["kind"] != nil {
			agreed["metadata"] = withIdentity(ref, jsonobj.Map(agreed, "metadata"))
			all = append(all, agreed)
		}
	}
	return all
}

// MaskedInFinalState returns the fields that the masks keep out of the final state of a run.
func MaskedInFinalState(process string, run *engine.Trace) (all []Masked) {
	written, _ := writtenBy(process, run)
	for _, o := range written {
		leaves := Flatten(withMetadata(o, nil)).Leaves
		for _, field := range slices.Sorted(maps.Keys(leaves)) {
			value := leaves[field]
			if m := cmp.Or(EndState.maskOfField(o.Ref.Kind, field, value), EndState.maskOfText(fmt.Sprint(value))); m != nil {
				all = append(all, Masked{Kind: o.Ref.Kind, Field: field, Rule: m.name, Reason: m.reason})
			}
		}
	}
	return all
}

// Written returns the last content of the objects that a process wrote to and that exist at the end of a run. Of the
// metadata it keeps only the name and namespace.
func Written(process string, run *engine.Trace) map[engine.Ref]map[string]any {
	written, _ := writtenBy(process, run)
	contents := map[engine.Ref]map[string]any{}
	for _, o := range written {
		contents[o.Ref] = withMetadata(o, map[string]any{})
	}
	return contents
}

// writtenBy returns the end of a run, and those of its objects that a process wrote to. The successor of an object
// that the process deleted counts too, such as a StatefulSet's pod. A terminating object has no final state yet.
func writtenBy(process string, run *engine.Trace) (written []*Object, end Snapshot) {
	l := readLedger(run, []string{process}, EndState)
	wrote := map[engine.Ref]bool{}
	for _, o := range l.Objects {
		wrote[o.Ref] = wrote[o.Ref] || o.touched != Never || o.deleter == ByOperator
	}
	end = l.End()
	return slices.DeleteFunc(end.Sorted(), func(o *Object) bool { return !wrote[o.Ref] || o.Terminating() }), end
}

// withMetadata returns a shallow copy of an object's content with other metadata.
func withMetadata(o *Object, metadata map[string]any) map[string]any {
	content := map[string]any{}
	maps.Copy(content, o.Content())
	content["metadata"] = withIdentity(o.Ref, metadata)
	return content
}

// withIdentity returns metadata with the name and namespace of an object. A mask may have hidden them, as in a name
// that ends in a UID.
func withIdentity(ref engine.Ref, metadata map[string]any) map[string]any {
	result := map[string]any{"name": ref.Name}
	if ref.Namespace != "" {
		result["namespace"] = ref.Namespace
	}
	maps.Copy(result, metadata)
	return result
}

// lastingMetadata returns the owners, labels and finalizers that the operator gave an object, as far as a fault must
// not change them.
func (s Snapshot) lastingMetadata(o *Object) map[string]any {
	metadata := map[string]any{}
	if labels := s.lastingLabels(o); len(labels) > 0 {
		metadata["labels"] = labels
	}
	// The check finalState compares a list as a whole, so the entries of other controllers stay in these two.
	if owners := s.lastingOwners(o); owners != nil && o.hasEntryOfOperator("metadata.ownerReferences") {
		metadata["ownerReferences"] = owners
	}
	finalizers := jsonobj.Field(o.Content(), "metadata", "finalizers")
	if text := fmt.Sprint(finalizers); Blur(text) == text && o.hasEntryOfOperator("metadata.finalizers") {
		metadata["finalizers"] = finalizers
	}
	return metadata
}

// hasEntryOfOperator reports whether the operator wrote an item of the list at a path.
func (o *Object) hasEntryOfOperator(list string) bool {
	for field := range o.Last().Fields().Leaves {
		if !strings.HasPrefix(field, list) {
			continue
		}
		if by, _ := o.Writer(field); by == ByOperator {
			return true
		}
	}
	return false
}

// lastingLabels returns the labels that the operator wrote, except those that depend on timing: generated text,
// bookkeeping, the name of a node, and the labels by which a pod is marked as the leader or otherwise after its creation.
func (s Snapshot) lastingLabels(o *Object) map[string]any {
	labels := map[string]any{}
	for key, value := range jsonobj.Map(o.Content(), "metadata", "labels") {
		field, text := "metadata.labels."+key, fmt.Sprint(value)
		by, later := o.Writer(field)
		switch {
		case by != ByOperator:
		case Blur(key) != key || Blur(text) != text || Oracles.hidesField(o.Ref.Kind, field, value):
		case s.Objects[engine.Ref{Kind: "Node", Name: text}] != nil:
		case o.Ref.Kind == "Pod" && (later || isOneOf(text, podRoles)):
		default:
			labels[key] = value
		}
	}
	return labels
}

// lastingOwners returns an object's owner references without UIDs, or nil if they cannot be compared. The check
// finalState matches several owners by their names, so these must be distinct and the same in every run. A single
// owner goes without its name if another history may choose another name or another object of the kind.
func (s Snapshot) lastingOwners(o *Object) (owners []any) {
	all, named := o.Owners(), map[string]bool{}
	for _, reference := range all {
		kind, name := jsonobj.String(reference, "kind"), jsonobj.String(reference, "name")
		ofKind := slices.DeleteFunc(slices.Collect(maps.Values(s.Objects)), func(other *Object) bool { return other.Content()["kind"] != kind })
		isGenerated := Blur(name) != name || slices.ContainsFunc(ofKind, func(owner *Object) bool {
			return owner.Ref.Name == name && RoleOf(owner) != owner.Ref
		})
		if len(all) > 1 && (isGenerated || named[name]) {
			return nil
		}
		owner := map[string]any{"kind": kind}
		if len(all) > 1 || !isGenerated && len(ofKind) <= 1 {
			owner["name"], named[name] = name, true
		}
		if len(all) == 1 && reference["controller"] == true { // among several owners, the first to come may be the controller
			owner["controller"] = true
		}
		owners = append(owners, owner)
	}
	return owners
}

// Common returns the parts on which two JSON values agree, and whether there are any. It leaves out the masks of the
// scope EndState, which depend on timing and event order even for a correct operator.
func Common(a, b any) (any, bool) {
	content, _ := a.(map[string]any)
	return common(jsonobj.String(content, "kind"), "", a, b)
}

func common(kind, path string, a, b any) (any, bool) {
	if EndState.hidesField(kind, path, a) {
		return nil, false
	}
	switch x := a.(type) {
	case map[string]any:
		y, _ := b.(map[string]any)
		both := map[string]any{}
		for key, value := range x {
			if agreed, ok := common(kind, fieldPath(path, key), value, y[key]); ok {
				both[key] = agreed
			}
		}
		return both, len(both) > 0
	case []any:
		y, _ := b.([]any)
		both := commonItems(kind, path, x, y)
		return both, len(both) > 0
	case string:
		return x, a == b && x != "" && !maskedText[EndState].MatchString(x)
	}
	return a, a != nil && a == b
}

// commonItems returns the common parts of the items of two lists, or nil unless each item has some.
func commonItems(kind, path string, a, b []any) (both []any) {
	if conditions := Conditions(a); len(conditions) > 0 {
		if len(conditions) < len(a) { // the last entry of a type that is listed twice tells only the order of the events
			return nil
		}
		return commonConditions(conditions, Conditions(b))
	}
	if len(a) != len(b) || isLog(a) {
		return nil
	}
	if path == "metadata.finalizers" && SameItems(a, b) {
		return a
	}
	b = Aligned(a, b)
	for i := range a {
		item, ok := common(kind, fmt.Sprintf("%s[%d]", path, i), a[i], b[i])
		// Several owners without names could be compared only by their order.
		fields, _ := item.(map[string]any)
		if !ok || path == "metadata.ownerReferences" && len(a) > 1 && fields["name"] == nil {
			return nil
		}
		both = append(both, item)
	}
	return both
}

// isLog reports whether an item of a list has a field with a time. The length of such a list depends on timing.
func isLog(items []any) bool {
	for _, item := range items {
		fields, _ := item.(map[string]any)
		for key := range fields {
			if moment.MatchString(jsonobj.String(fields, key)) {
				return true
			}
		}
	}
	return false
}

// commonConditions returns the type and status of the conditions that have the same status in a and b. It omits the
// reason, which depends on timing and event order.
func commonConditions(a, b map[string]map[string]any) (both []any) {
	for _, name := range slices.Sorted(maps.Keys(a)) {
		// A run with a fault may be better off than one in which a passing error has left its trace.
		if status := a[name]["status"]; b[name]["status"] == status && (status != "True" || !isBadCondition(name)) {
			both = append(both, map[string]any{"type": name, "status": status})
		}
	}
	return both
}

// SameItems reports whether two lists have the same items, in any order.
func SameItems(a, b any) bool { return Alike(a, b, func(text string) string { return text }) }

// Aligned returns a list with its items in the same order as those of the list as. It reorders only items that all
// have distinct names, such as the environment variables of a container. Some controllers build such lists in the
// order of a map.
func Aligned(as, list []any) []any {
	nameOf := func(item any) string {
		fields, _ := item.(map[string]any)
		return jsonobj.String(fields, "name")
	}
	aligned := make([]any, len(as))
	for i, item := range as {
		name := nameOf(item)
		hasName := func(other any) bool { return nameOf(other) == name }
		at := slices.IndexFunc(list, hasName)
		if name == "" || at < 0 || slices.IndexFunc(as, hasName) != i {
			return list
		}
		aligned[i] = list[at]
	}
	return aligned
}
