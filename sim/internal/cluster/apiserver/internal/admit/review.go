package admit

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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apipath"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// This file runs dynamic admission: admission policies and webhooks. Kubernetes' plugins are called
// as plain functions over the store, without the informers and goroutines of a real server.

// A review is the dynamic admission of one write.
type review struct {
	admission.Attributes
	*Admitter
	ctx     context.Context
	matcher *matching.Matcher

	changes     int            // how many times admission has mutated the object so far
	changesSeen map[string]int // by webhook, the mutation count after that webhook's last response
}

// NeedsReview reports whether a policy or webhook may apply to writes of a kind. It is the fast
// path: most writes match no webhook.
func (c *Admitter) NeedsReview(res *catalog.KindVersion) bool {
	if res.Internal || res.Group == "admissionregistration.k8s.io" { // exempt, so that a broken webhook can always be removed
		return false
	}
	for _, r := range c.Catalog().PolicyBindings {
		if len(c.Collection(r).Objects) > 0 {
			return true
		}
	}
	for _, kind := range []string{"ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"} {
		for o, configuration := range objectstore.TypedObjects(c, kind) {
			if slices.ContainsFunc(compileCached(o, configuration, compileWebhooks), func(h hook) bool { return h.mayConcern(res.Plural) }) {
				return true
			}
		}
	}
	return false
}

// newReview starts the review of a write. object is nil for a delete, and old is nil for a create.
func (c *Admitter) newReview(res *catalog.KindVersion, meta, object, old map[string]any, w params.WriteOptions, options runtime.Object) *review {
	as, operation := res, admission.Create
	if w.At.Shown != nil {
		as = w.At.Shown
	}
	gvk := as.GVK()
	if i := slices.IndexFunc(res.Subresources, func(below kind.Subresource) bool { return below.Name == w.Subresource }); i >= 0 {
		body := res.Subresources[i].Body
		gvk = schema.GroupVersionKind{Group: cmp.Or(body.Group, gvk.Group), Version: cmp.Or(body.Version, gvk.Version), Kind: body.Kind}
	}
	switch {
	case apipath.ConnectSubresources[w.Subresource]:
		operation = admission.Connect
	case object == nil:
		operation = admission.Delete
	case old != nil:
		operation = admission.Update
	}
	r := &review{Admitter: c, ctx: context.Background(), matcher: matching.NewMatcher(namespaceLister{chain: c}, nil), changesSeen: map[string]int{}}
	if w.Query != nil {
		r.ctx = warning.WithWarningRecorder(r.ctx, &w.Query.Warnings)
	}
	r.Attributes = admission.NewAttributesRecord(objectstore.AsObject(object), objectstore.AsObject(old), gvk, jsonmap.Text(meta, "namespace"), jsonmap.Text(meta, "name"),
		as.GVK().GroupVersion().WithResource(as.Plural), w.Subresource, operation, options, w.DryRun, c.User())
	return r
}

// Mutate runs mutating admission, which precedes the kind's strategy and validation. Policies and
// webhooks see the object with its defaults. Like the arguments, the returned object and its
// metadata are not shared, so the caller may modify them.
func (c *Admitter) Mutate(res *catalog.KindVersion, object, meta map[string]any, old *objectstore.Object, w params.WriteOptions) (changed, changedMeta map[string]any, err error) {
	if err := c.RunPlugins(res, object, old, w, true); err != nil || w.Reviewed {
		return object, meta, err
	}
	if !c.NeedsReview(res) {
		if old == nil {
			object = c.withTokenVolume(object)
		}
		return object, meta, nil
	}
	if w.Subresource == "" {
		c.ApplyDefaults(res, object)
	}
	entries := ownership.EntriesOf(object)
	if w.Managed { // the server has just computed them, and decoding them takes longer than the rest of a small object
		object = jsonmap.With(object, "metadata", jsonmap.With(jsonmap.Child(object, "metadata"), "managedFields", nil))
	}
	if changed, err = res.Rules.Code().Complete(object); err != nil {
		return nil, nil, err
	}
	if w.Managed {
		ownership.SetEntries(jsonmap.Child(changed, "metadata"), entries)
	}
	r := c.newReview(res, meta, changed, old.ContentOrNil(), w, c.reviewOptions(w, old != nil))
	for again := true; again; {
		if err := r.mutate(); err != nil {
			return nil, nil, err
		}
		round := r.GetReinvocationContext()
		if again = round.ShouldReinvoke() && !round.IsReinvoke(); again {
			round.SetIsReinvoke()
		}
	}
	return res.CopyForWrite(r.GetObject().(*unstructured.Unstructured).Object)
}

// Validate runs validating admission on the object as it would be stored.
func (c *Admitter) Validate(res *catalog.KindVersion, content map[string]any, old *objectstore.Object, w params.WriteOptions) error {
	if err := c.RunPlugins(res, content, old, w, false); err != nil || w.Reviewed || !c.NeedsReview(res) {
		return err
	}
	return c.newReview(res, jsonmap.Child(content, "metadata"), content, old.ContentOrNil(), w, c.reviewOptions(w, old != nil)).validate()
}

// ReviewDeletion runs mutating and validating admission in one step, because a delete has no object
// to mutate.
func (c *Admitter) ReviewDeletion(o *objectstore.Object, opts metav1.DeleteOptions) error {
	if !c.NeedsReview(o.Resource()) {
		return nil
	}
	options := opts // copied here, so that opts does not escape to the heap for deletes that skip admission
	options.TypeMeta = metav1.TypeMeta{APIVersion: "meta.k8s.io/v1", Kind: "DeleteOptions"}
	r := c.newReview(o.Resource(), o.Meta(), nil, o.Content(), params.WriteOptions{DryRun: len(opts.DryRun) > 0}, &options)
	if err := r.callWebhooks("MutatingWebhookConfiguration"); err != nil {
		return err
	}
	return r.validate()
}

// ReviewSubresource runs admission on a subresource body that is not stored as such: an Eviction, a
// Binding, connect options or a Scale. It returns the body after mutation.
func (c *Admitter) ReviewSubresource(target engine.Ref, w params.WriteOptions, content, old map[string]any) (map[string]any, error) {
	if !c.NeedsReview(w.At.Res) {
		return content, nil
	}
	meta := map[string]any{"namespace": target.Namespace, "name": cmp.Or(target.Name, jsonmap.Text(jsonmap.Child(content, "metadata"), "name"))}
	r := c.newReview(w.At.Res, meta, content, old, w, c.reviewOptions(w, old != nil))
	r.GetObject().GetObjectKind().SetGroupVersionKind(r.GetKind())
	if err := r.mutate(); err != nil {
		return nil, err
	}
	return r.GetObject().(*unstructured.Unstructured).Object, r.validate()
}

// reviewOptions returns the CreateOptions or UpdateOptions of a write.
func (c *Admitter) reviewOptions(w params.WriteOptions, update bool) runtime.Object {
	given := metav1.PatchOptions{FieldManager: w.Manager}
	if c.Flags() != nil && w.Query != nil { // kube-apiserver passes on the options of the request, without their defaults
		given = w.Query.Given
	}
	var dryRun []string
	if w.DryRun {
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
	if !jsonmap.Equal(before, r.GetObject().(*unstructured.Unstructured).Object) {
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
