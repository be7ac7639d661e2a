package apiserver

import (
	"cmp"
	"context"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/generic/registry"

	"github.com/vmreplay/vmreplay/sim/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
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
	old, err := s.find(res, refOf(res, child(content, "metadata")), subresource)
	if err != nil {
		return nil, err
	}
	return s.update(old, content, write{subresource: subresource, put: true})
}

// find returns an object in the version res, after checking that its kind has the subresource.
func (s *Server) find(res *resource, ref engine.Ref, subresource string) (*Object, error) {
	if subresource != "" && res.Rules.Code().Below[subresource] == nil {
		return nil, res.noSuchSubresource(ref.Name)
	}
	if o, err := s.existing(res, ref); o != nil || err != nil {
		return o, err
	}
	return nil, notFound(res, ref.Name)
}

// update stores content as the next revision of an object. content and old must be in the same version.
// If the update removes the last finalizer of a terminating object, the object is removed, and the
// returned revision was never stored.
func (s *Server) update(old *Object, content map[string]any, w write) (*Object, error) {
	res := old.res
	if res.Namespaced && text(child(content, "metadata"), "namespace") == "" {
		content = with(content, "metadata", with(child(content, "metadata"), "namespace", old.ref.Namespace))
	}
	next, meta, err := res.copyForWrite(content)
	if err != nil {
		return nil, err
	}
	if err := checkIdentity(old, meta); err != nil {
		return nil, err
	}
	if err := s.trackFields(res, next, old, &w); err != nil {
		return nil, err
	}
	if next, meta, err = s.mutate(res, next, meta, old, w); err != nil {
		return nil, err
	}
	if err := w.access.checkWrite(res, next, old); err != nil {
		return nil, err
	}
	if err := checkPreconditions(old, meta, w); err != nil {
		return nil, cmp.Or(res.Rules.Fits(next), err)
	}
	if w.subresource == "" {
		s.applyAdmissionDefaults(res, next)
	}
	if text(meta, "uid") == "" {
		set(meta, "uid", old.meta()["uid"])
	}
	state, err := s.applyRules(old, next, w.subresource)
	if err != nil {
		return nil, err
	}
	w.query.warn(state.Warnings)
	meta["creationTimestamp"] = old.meta()["creationTimestamp"]
	unsaved := &Object{res: res, ref: old.ref, key: old.key, version: old.version, content: s.withRunMetadata(state.State, meta)}
	unsaved.meta()["resourceVersion"] = old.meta()["resourceVersion"]
	if err := s.validate(res, unsaved.content, old, w); err != nil {
		return nil, err
	}
	if unsaved, err = s.toStorage(unsaved); err != nil {
		return nil, err
	}
	if unsaved.res != res {
		state.State = unsaved.State()
	}
	if old = old.asStored(); state.ID == old.State().ID && sameOwnership(unsaved, old) {
		return old, nil
	}
	if err := s.chargeQuotaIncrease(old, unsaved.content, w); err != nil {
		return nil, err
	}
	if w.dryRun {
		return unsaved, nil
	}
	return s.storeUpdate(old, unsaved, state.State, w)
}

// storeUpdate stores a validated revision, or removes the object if the revision completes its deletion.
func (s *Server) storeUpdate(old, unsaved *Object, state *kind.State, w write) (*Object, error) {
	if completesDeletion(old, unsaved) {
		s.remove(old)
		return unsaved, nil
	}
	if err := s.fitIntoEtcd(unsaved, w); err != nil {
		return nil, err
	}
	o := s.write(unsaved.res, old, unsaved.content)
	o.cacheState(state)
	if old.res.gk == crdKind && w.subresource == "" {
		return o, s.serveCRD(o)
	}
	return o, nil
}

// applyRules defaults and validates an update.
func (s *Server) applyRules(old *Object, next map[string]any, subresource string) (kind.Result, error) {
	rules := old.res.Rules
	if old.res.gk == crdKind {
		frozen.Freeze(next) // other runs send the same request, and share its decoded body
	}
	if old.res.gk != crdKind || outline.SchemaKey(next) != outline.SchemaKey(old.content) {
		return rules.Update(next, old.State(), subresource, s.allocated(old.res, old.ref))
	}
	// The schemas of the CRD were validated when they were written.
	result, err := rules.Update(outline.Of(next), rules.State(outline.Of(old.content)), subresource, nil)
	if err == nil {
		result.State = rules.State(outline.WithVersions(result.Content, outline.Versions(old.content)))
	}
	return result, err
}

func checkIdentity(old *Object, meta map[string]any) error {
	if name := text(meta, "name"); name != old.ref.Name {
		return otherName(name, old.ref.Name)
	}
	if text(meta, "namespace") != old.ref.Namespace {
		return otherNamespace()
	}
	return nil
}

func otherName(found, wanted string) error {
	return badRequest("the name of the object (%s) does not match the name on the URL (%s)", found, wanted)
}

func otherNamespace() error {
	return badRequest("the namespace of the provided object does not match the namespace sent on the request")
}

// checkPreconditions compares the uid and the resourceVersion that the client
// saw with the current ones.
func checkPreconditions(old *Object, meta map[string]any, w write) error {
	res, name := old.res, old.ref.Name
	if uid := text(meta, "uid"); w.put && uid != "" && uid != old.UID() {
		return conflict(res, name, "Precondition failed: UID in precondition: %s, UID in object meta: %s", uid, old.UID())
	}
	given := text(meta, "resourceVersion")
	if given == "" || given == "0" {
		if s := res.Rules.Code().Strategy; s == nil || s.AllowUnconditionalUpdate(context.Background()) {
			return nil
		}
		path := metadataPath.Child("resourceVersion")
		byResource := schema.GroupKind{Group: res.Group, Kind: res.Plural}
		return apierrors.NewInvalid(byResource, name, field.ErrorList{field.Invalid(path, 0, "must be specified for an update")})
	}
	version, err := strconv.ParseUint(given, 10, 64)
	if err != nil {
		return apierrors.NewInvalid(res.gk, name, field.ErrorList{field.Invalid(metadataPath.Child("resourceVersion"), given, err.Error())})
	}
	if version != old.version {
		return conflict(res, name, registry.OptimisticLockErrorMsg)
	}
	return nil
}

// completesDeletion reports whether an update removes the object: it is terminating, has no grace
// period, and has no finalizer left.
func completesDeletion(old, next *Object) bool {
	if old.meta()["deletionTimestamp"] == nil || next.hasFinalizers() {
		return false
	}
	grace, ok := integer(old.meta(), "deletionGracePeriodSeconds")
	return !ok || grace == 0
}

// hasFinalizers reports whether finalizers block the object's removal. For a namespace,
// spec.finalizers count too.
func (o *Object) hasFinalizers() bool {
	list, _ := o.meta()["finalizers"].([]any)
	if o.res.gk == namespaceKind {
		more, _ := child(o.content, "spec")["finalizers"].([]any)
		return len(list)+len(more) > 0
	}
	return len(list) > 0
}
