package apiserver

import (
	"cmp"
	"context"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/generic/registry"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// Update replaces an object, or the part that a subresource such as "status" covers. If content has
// a resourceVersion, it must be the current one. An update that changes nothing writes nothing. The
// caller must not modify content afterwards.
func (s *Server) Update(content map[string]any, subresource string) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	old, err := s.find(res, objectstore.RefOf(res, jsonmap.Child(content, "metadata")), subresource)
	if err != nil {
		return nil, err
	}
	return s.update(old, content, params.WriteOptions{Subresource: subresource, Put: true})
}

// find returns an object in the version res, after checking that its kind has the subresource.
func (s *Server) find(res *catalog.KindVersion, ref engine.Ref, subresource string) (*Object, error) {
	if subresource != "" && res.Rules.Code().Below[subresource] == nil {
		return nil, res.NoSuchSubresource(ref.Name)
	}
	if o, err := s.existing(res, ref); o != nil || err != nil {
		return o, err
	}
	return nil, res.NotFound(ref.Name)
}

// update stores content as the next revision of an object. content and old must be in the same version.
// If the update removes the last finalizer of a terminating object, the object is removed, and the
// returned revision was never stored.
func (s *Server) update(old *Object, content map[string]any, w params.WriteOptions) (*Object, error) {
	res := old.Resource()
	if res.Namespaced && jsonmap.Text(jsonmap.Child(content, "metadata"), "namespace") == "" {
		content = jsonmap.With(content, "metadata", jsonmap.With(jsonmap.Child(content, "metadata"), "namespace", old.Ref().Namespace))
	}
	learnSecret(res, content)
	next, meta, err := res.CopyForWrite(content)
	if err != nil {
		return nil, err
	}
	if err := checkIdentity(old, meta); err != nil {
		return nil, err
	}
	if err := s.trackFields(res, next, old, &w); err != nil {
		return nil, err
	}
	if next, meta, err = s.admission.Mutate(res, next, meta, old, w); err != nil {
		return nil, err
	}
	if err := w.Access.CheckWrite(res, next, old); err != nil {
		return nil, err
	}
	if err := checkPreconditions(old, meta, w); err != nil {
		return nil, cmp.Or(res.Rules.Fits(next), err)
	}
	if w.Subresource == "" {
		s.admission.ApplyDefaults(res, next)
	}
	if jsonmap.Text(meta, "uid") == "" {
		jsonmap.Set(meta, "uid", old.Meta()["uid"])
	}
	state, err := s.applyRules(old, next, w.Subresource)
	if err != nil {
		return nil, err
	}
	w.Query.Warn(state.Warnings)
	meta["creationTimestamp"] = old.Meta()["creationTimestamp"]
	unsaved := old.Variant(res, s.withRunMetadata(state.State, meta))
	unsaved.Meta()["resourceVersion"] = old.Meta()["resourceVersion"]
	if err := s.admission.Validate(res, unsaved.Content(), old, w); err != nil {
		return nil, err
	}
	if unsaved, err = s.toStorage(unsaved); err != nil {
		return nil, err
	}
	if unsaved.Resource() != res {
		state.State = unsaved.State()
	}
	if old = old.AsStored(); state.ID == old.State().ID && ownership.Same(unsaved.Content(), old.Content()) {
		return old, nil
	}
	if err := s.chargeQuotaIncrease(old, unsaved.Content(), w); err != nil {
		return nil, err
	}
	if w.DryRun {
		return unsaved, nil
	}
	return s.storeUpdate(old, unsaved, state.State, w)
}

// storeUpdate stores a validated revision, or removes the object if the revision completes its deletion.
func (s *Server) storeUpdate(old, unsaved *Object, state *kind.State, w params.WriteOptions) (*Object, error) {
	if completesDeletion(old, unsaved) {
		s.remove(old)
		return unsaved, nil
	}
	if err := s.fitIntoEtcd(unsaved, w); err != nil {
		return nil, err
	}
	o := s.write(unsaved.Resource(), old, unsaved.Content())
	o.CacheState(state)
	if old.Resource().GroupKind == builtin.CRDKind && w.Subresource == "" {
		return o, s.serveCRD(o)
	}
	return o, nil
}

// applyRules defaults and validates an update.
func (s *Server) applyRules(old *Object, next map[string]any, subresource string) (kind.Result, error) {
	rules := old.Resource().Rules
	if old.Resource().GroupKind == builtin.CRDKind {
		frozen.Freeze(next) // other runs send the same request, and share its decoded body
	}
	if old.Resource().GroupKind != builtin.CRDKind || outline.SchemaKey(next) != outline.SchemaKey(old.Content()) {
		return rules.Update(next, old.State(), subresource, s.allocated(old.Resource(), old.Ref()))
	}
	// The schemas of the CRD were validated when they were written.
	result, err := rules.Update(outline.Of(next), rules.State(outline.Of(old.Content())), subresource, nil)
	if err == nil {
		result.State = rules.State(outline.WithVersions(result.Content, outline.Versions(old.Content())))
	}
	return result, err
}

func checkIdentity(old *Object, meta map[string]any) error {
	if name := jsonmap.Text(meta, "name"); name != old.Ref().Name {
		return otherName(name, old.Ref().Name)
	}
	if jsonmap.Text(meta, "namespace") != old.Ref().Namespace {
		return otherNamespace()
	}
	return nil
}

func otherName(found, wanted string) error {
	return apireply.BadRequest("the name of the object (%s) does not match the name on the URL (%s)", found, wanted)
}

func otherNamespace() error {
	return apireply.BadRequest("the namespace of the provided object does not match the namespace sent on the request")
}

// checkPreconditions compares the uid and the resourceVersion that the client
// saw with the current ones.
func checkPreconditions(old *Object, meta map[string]any, w params.WriteOptions) error {
	res, name := old.Resource(), old.Ref().Name
	if uid := jsonmap.Text(meta, "uid"); w.Put && uid != "" && uid != old.UID() {
		return res.Conflict(name, "Precondition failed: UID in precondition: %s, UID in object meta: %s", uid, old.UID())
	}
	given := jsonmap.Text(meta, "resourceVersion")
	if given == "" || given == "0" {
		if s := res.Rules.Code().Strategy; s == nil || s.AllowUnconditionalUpdate(context.Background()) {
			return nil
		}
		path := field.NewPath("metadata", "resourceVersion")
		byResource := schema.GroupKind{Group: res.Group, Kind: res.Plural}
		return apierrors.NewInvalid(byResource, name, field.ErrorList{field.Invalid(path, 0, "must be specified for an update")})
	}
	version, err := strconv.ParseUint(given, 10, 64)
	if err != nil {
		return apierrors.NewInvalid(res.GroupKind, name, field.ErrorList{field.Invalid(field.NewPath("metadata", "resourceVersion"), given, err.Error())})
	}
	if version != old.Version() {
		return res.Conflict(name, registry.OptimisticLockErrorMsg)
	}
	return nil
}

// completesDeletion reports whether an update removes the object: it is terminating, has no grace
// period, and has no finalizer left.
func completesDeletion(old, next *Object) bool {
	if old.Meta()["deletionTimestamp"] == nil || next.HasFinalizers() {
		return false
	}
	grace, ok := jsonmap.Integer(old.Meta(), "deletionGracePeriodSeconds")
	return !ok || grace == 0
}
