package discover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
)

// A ServedKind is a kind that the cluster serves.
type ServedKind struct {
	apischema.GroupKind
	Cluster bool // the kind is cluster-scoped
	Custom  bool // a CRD defines the kind
}

// KindCalled returns the served kind with a name or plural, in any case. A group may follow after a dot.
func (o *Operator) KindCalled(name string) (ServedKind, bool) {
	name, group, qualified := strings.Cut(name, ".")
	is := func(kind, plural, of string) bool {
		return (strings.EqualFold(name, kind) || strings.EqualFold(name, plural)) && (!qualified || group == of)
	}
	for _, r := range apiserver.Builtin() {
		if is(r.Kind, r.Plural, r.Group) {
			return ServedKind{GroupKind: r.GVK().GroupKind(), Cluster: !r.Namespaced}, true
		}
	}
	for _, d := range o.CRDs {
		if kind := objects.DefinedKind(d); is(kind.Kind, objects.SpecText(d, "names", "plural"), kind.Group) {
			return ServedKind{GroupKind: kind, Cluster: objects.SpecText(d, "scope") == "Cluster", Custom: true}, true
		}
	}
	return ServedKind{}, false
}

// A Want is an object that the operator looks for and that does not exist.
type Want struct {
	Kind ServedKind
	// Namespace is "" for a cluster-scoped kind.
	Namespace string
	// Name is the object's name. If it is "", any object that matches the label selector Selector will do.
	Name, Selector string
}

// String describes the object as a noun phrase.
func (w Want) String() string {
	if w.Name != "" {
		return engine.Ref{Kind: w.Kind.Kind, Namespace: w.Namespace, Name: w.Name}.String()
	}
	if w.Selector == "" {
		return "a " + w.Kind.Kind
	}
	return fmt.Sprintf("a %s that matches %q", w.Kind.Kind, w.Selector)
}

// A WantedObject is an object that satisfies a Want.
type WantedObject struct {
	// Object is the object. Its From is "" if the repository has none like it.
	Object objects.RepositoryObject
	// Related are the objects that Object refers to.
	Related []objects.RepositoryObject
	// Initial makes the objects exist before the operator starts, as they are. Otherwise the user creates
	// them before the sample, which drops their status and calls the webhooks.
	Initial bool
}

// Supplies returns the ways to satisfy a want of a sample, the most realistic first. It returns none if it
// cannot make a valid object, and an error if no object can match the selector.
func (o *Operator) Supplies(s *Sample, w Want) (all []WantedObject, _ error) {
	name := w.Name
	for n := 1; name == "" || w.Name == "" && s.hasNamed(w.Kind.Kind, name); n++ {
		name = fmt.Sprintf("selected-%d", n)
	}
	maker := prototypes{crds: o.CRDs, manifests: o.manifests, repo: o.repo}
	var found []objects.RepositoryObject
	if w.Kind.Kind != "Node" { // a node of a test has no usable address or capacity
		found = o.Candidates(s, w)
	}
	usual, ok := maker.prototype(w.Kind, name, len(s.Foreign))
	if ok && !slices.ContainsFunc(found, func(c objects.RepositoryObject) bool { return c.From == usual.From }) {
		found = append(found, usual)
	}
	for _, object := range found {
		supplies, err := suppliesOf(o, object, maker.referredTo(object), w, name)
		if err != nil {
			return nil, err
		}
		all = append(all, supplies...)
	}
	return all, nil
}

// suppliesOf returns the ways to satisfy a want with one object, which gets the given name.
func suppliesOf(o *Operator, object objects.RepositoryObject, related []objects.RepositoryObject, w Want, name string) (all []WantedObject, _ error) {
	object.Cluster = w.Kind.Cluster
	for i := range related {
		related[i].Cluster = objects.IsClusterScoped(o.CRDs, related[i])
		related[i].MoveBetween(object.NamespaceOrDefault(), cmp.Or(w.Namespace, object.NamespaceOrDefault()))
	}
	if !object.Cluster {
		object.SetNamespace(w.Namespace)
	}
	object.SetName(name)
	if w.Selector != "" {
		matching, err := synthesis.MatchingLabels(object.GetLabels(), w.Selector)
		if err != nil {
			return nil, err
		}
		object.SetLabels(matching)
	}
	for _, placeholder := range objects.ReferencedBy(object.Object["spec"], object.NamespaceOrDefault()) {
		if !objects.Contains(related, &placeholder) {
			related = append(related, placeholder)
		}
	}
	d, custom := objects.FindCRD(o.CRDs, w.Kind.GroupKind)
	if custom && objects.ValidateCustom(d, object) != nil || objects.ValidateBuiltin(object) != nil {
		return nil, nil //nolint:nilerr // an object that the server would reject is no candidate
	}
	if object.GetKind() != "Node" { // a node registers itself, with its status
		all = append(all, WantedObject{Object: object, Related: related})
	}
	if status := synthesis.ReadyStatus(o.CRDs, w.Kind.GroupKind); status != nil {
		object.Unstructured = *object.DeepCopy()
		object.Object["status"] = status
	}
	return append(all, WantedObject{Object: object, Related: related, Initial: true}), nil
}

func (s *Sample) hasNamed(kind, name string) bool {
	return slices.ContainsFunc(slices.Concat(s.Related, s.Foreign), func(o objects.RepositoryObject) bool { return o.GetKind() == kind && o.GetName() == name })
}

// Has reports whether an object accompanies the sample.
func (s *Sample) Has(o *objects.RepositoryObject) bool {
	return objects.Contains(s.Related, o) || objects.Contains(s.Foreign, o)
}

// Add makes a supply accompany the sample, and reports whether it is new. exists reports the objects that
// the cluster has already. Add does not change the lists that copies of the sample share.
func (s *Sample) Add(supply WantedObject, exists func(engine.Ref) bool) bool {
	if s.Has(&supply.Object) {
		return false
	}
	all := slices.DeleteFunc(slices.Clone(supply.Related), func(o objects.RepositoryObject) bool { return s.Has(&o) || o.Ref() == s.Ref() || exists(o.Ref()) })
	all = append(all, supply.Object)
	if !supply.Initial {
		s.Related = slices.Concat(all, s.Related)
		return true
	}
	for i, o := range all {
		all[i].Object = o.Manifest()
		all[i].SetUID(types.UID(strings.ToLower(o.GetKind() + "-" + o.NamespaceOrDefault() + "-" + o.GetName()))) // scenarios omit foreign objects that have no UID
	}
	s.Foreign = slices.Concat(s.Foreign, all)
	return true
}
