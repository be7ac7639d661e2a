package apiserver

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/warning"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// This file runs dynamic admission: admission policies and webhooks. Kubernetes' plugins are called
// as plain functions over the store, without the informers and goroutines of a real server.

// A review is the dynamic admission of one write.
type review struct {
	admission.Attributes
	*Server
	ctx     context.Context
	matcher *matching.Matcher

	changes     int            // how many times admission has mutated the object so far
	changesSeen map[string]int // by webhook, the mutation count after that webhook's last response
}

// policyBindingKinds are the kinds whose objects activate admission policies.
var policyBindingKinds = []string{"ValidatingAdmissionPolicyBinding", "MutatingAdmissionPolicyBinding"}

// needsReview reports whether a policy or webhook may apply to writes of a kind. It is the fast
// path: most writes match no webhook.
func (s *Server) needsReview(res *resource) bool {
	if res.Internal || res.Group == "admissionregistration.k8s.io" { // exempt, so that a broken webhook can always be removed
		return false
	}
	for _, r := range s.catalog.policyBindings {
		if len(s.store(r).objects) > 0 {
			return true
		}
	}
	for _, kind := range []string{"ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"} {
		for o, configuration := range s.typedObjects(kind) {
			if slices.ContainsFunc(compileCached(o, configuration, compileWebhooks), func(h hook) bool { return h.mayConcern(res.Plural) }) {
				return true
			}
		}
	}
	return false
}

// connectSubresources are the subresources whose admission operation is CONNECT.
var connectSubresources = map[string]bool{"exec": true, "attach": true, "portforward": true, "proxy": true}

// newReview starts the review of a write. object is nil for a delete, and old is nil for a create.
func (s *Server) newReview(res *resource, meta, object, old map[string]any, w write, options runtime.Object) *review {
	as, operation := res, admission.Create
	if w.at.as != nil {
		as = w.at.as
	}
	gvk := as.GVK()
	if i := slices.IndexFunc(res.Subresources, func(below kind.Subresource) bool { return below.Name == w.subresource }); i >= 0 {
		body := res.Subresources[i].Body
		gvk = schema.GroupVersionKind{Group: cmp.Or(body.Group, gvk.Group), Version: cmp.Or(body.Version, gvk.Version), Kind: body.Kind}
	}
	switch {
	case connectSubresources[w.subresource]:
		operation = admission.Connect
	case object == nil:
		operation = admission.Delete
	case old != nil:
		operation = admission.Update
	}
	r := &review{Server: s, ctx: context.Background(), matcher: matching.NewMatcher(namespaceLister{s: s}, nil), changesSeen: map[string]int{}}
	if w.query != nil {
		r.ctx = warning.WithWarningRecorder(r.ctx, &w.query.warnings)
	}
	r.Attributes = admission.NewAttributesRecord(asObject(object), asObject(old), gvk, text(meta, "namespace"), text(meta, "name"),
		as.GVK().GroupVersion().WithResource(as.Plural), w.subresource, operation, options, w.dryRun, s.user())
	return r
}

// asObject wraps content as unstructured. For nil content it returns a nil interface, not an
// interface that holds a nil pointer.
func asObject(content map[string]any) runtime.Object {
	if content == nil {
		return nil
	}
	return &unstructured.Unstructured{Object: content}
}

// mutate runs mutating admission, which precedes the kind's strategy and validation. Policies and
// webhooks see the object with its defaults. Like the arguments, the returned object and its
// metadata are not shared, so the caller may modify them.
func (s *Server) mutate(res *resource, object, meta map[string]any, old *Object, w write) (changed, changedMeta map[string]any, err error) {
	if err := s.runPlugins(res, object, old, w, true); err != nil || w.reviewed {
		return object, meta, err
	}
	if !s.needsReview(res) {
		if old == nil {
			object = s.withTokenVolume(object)
		}
		return object, meta, nil
	}
	if w.subresource == "" {
		s.applyAdmissionDefaults(res, object)
	}
	entries := managedEntriesOf(object)
	if w.managed { // the server has just computed them, and decoding them takes longer than the rest of a small object
		object = with(object, "metadata", with(child(object, "metadata"), "managedFields", nil))
	}
	if changed, err = res.Rules.Code().Complete(object); err != nil {
		return nil, nil, err
	}
	if w.managed {
		setEntries(child(changed, "metadata"), entries)
	}
	r := s.newReview(res, meta, changed, old.contentOrNil(), w, s.reviewOptions(w, old != nil))
	for again := true; again; {
		if err := r.mutate(); err != nil {
			return nil, nil, err
		}
		round := r.GetReinvocationContext()
		if again = round.ShouldReinvoke() && !round.IsReinvoke(); again {
			round.SetIsReinvoke()
		}
	}
	return res.copyForWrite(r.GetObject().(*unstructured.Unstructured).Object)
}

// validate runs validating admission on the object as it would be stored.
func (s *Server) validate(res *resource, content map[string]any, old *Object, w write) error {
	if err := s.runPlugins(res, content, old, w, false); err != nil || w.reviewed || !s.needsReview(res) {
		return err
	}
	return s.newReview(res, child(content, "metadata"), content, old.contentOrNil(), w, s.reviewOptions(w, old != nil)).validate()
}

// reviewDeletion runs mutating and validating admission in one step, because a delete has no object
// to mutate.
func (s *Server) reviewDeletion(o *Object, opts metav1.DeleteOptions) error {
	if err := s.checkNamespaceDeletable(o); err != nil || !s.needsReview(o.res) {
		return err
	}
	options := opts // copied here, so that opts does not escape to the heap for deletes that skip admission
	options.TypeMeta = metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "DeleteOptions"}
	r := s.newReview(o.res, o.meta(), nil, o.content, write{dryRun: len(opts.DryRun) > 0}, &options)
	if err := r.callWebhooks("MutatingWebhookConfiguration"); err != nil {
		return err
	}
	return r.validate()
}

// reviewSubresource runs admission on a subresource body that is not stored as such: an Eviction, a
// Binding, connect options or a Scale. It returns the body after mutation.
func (s *Server) reviewSubresource(to *route, w write, content, old map[string]any) (map[string]any, error) {
	if !s.needsReview(to.res) {
		return content, nil
	}
	meta := map[string]any{"namespace": to.namespace, "name": cmp.Or(to.name, text(child(content, "metadata"), "name"))}
	r := s.newReview(to.res, meta, content, old, w, s.reviewOptions(w, old != nil))
	r.GetObject().GetObjectKind().SetGroupVersionKind(r.GetKind())
	if err := r.mutate(); err != nil {
		return nil, err
	}
	return r.GetObject().(*unstructured.Unstructured).Object, r.validate()
}

func (o *Object) contentOrNil() map[string]any {
	if o == nil {
		return nil
	}
	return o.content
}

// reviewOptions returns the CreateOptions or UpdateOptions of a write.
func (s *Server) reviewOptions(w write, update bool) runtime.Object {
	given := metav1.PatchOptions{FieldManager: w.manager}
	if s.bare != nil && w.query != nil { // kube-apiserver passes on the options of the request, without their defaults
		given = w.query.given
	}
	var dryRun []string
	if w.dryRun {
		dryRun = []string{metav1.DryRunAll}
	}
	if update {
		return &metav1.UpdateOptions{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "UpdateOptions"}, DryRun: dryRun,
			FieldManager: given.FieldManager, FieldValidation: given.FieldValidation}
	}
	return &metav1.CreateOptions{TypeMeta: metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "CreateOptions"}, DryRun: dryRun,
		FieldManager: given.FieldManager, FieldValidation: given.FieldValidation}
}

func (r *review) mutate() error {
	before := r.GetObject().(*unstructured.Unstructured).Object
	if err := r.applyPolicies(); err != nil {
		return asStatusError(err)
	}
	if !equal(before, r.GetObject().(*unstructured.Unstructured).Object) {
		r.changes++
	}
	r.mountToken(before)
	return r.callWebhooks("MutatingWebhookConfiguration")
}

// mountToken gives a new pod its token volume, unless a policy has added a volume to the pod as it was before. Scenarios
// that are older than Options.TokenVolumes supply the token with such a policy, and their pods must not get two.
func (r *review) mountToken(before map[string]any) {
	object := r.GetObject().(*unstructured.Unstructured)
	isNew := r.GetOperation() == admission.Create && !r.GetReinvocationContext().IsReinvoke()
	if isNew && len(volumesOf(object.Object)) <= len(volumesOf(before)) {
		object.Object = r.withTokenVolume(object.Object)
	}
}

func (r *review) validate() error {
	if err := r.validatePolicies(); err != nil {
		return asStatusError(err)
	}
	return r.callWebhooks("ValidatingWebhookConfiguration")
}

// asStatusError returns API status errors unchanged and wraps others as internal errors.
func asStatusError(err error) error {
	if _, ok := err.(apierrors.APIStatus); ok {
		return err
	}
	return apierrors.NewInternalError(err)
}
