package apiserver

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// Create stores a new object. The server keeps references into content, so the caller must not
// modify it afterwards, but may pass it to other servers. Like every write, Create returns a 400
// for content that does not fit the kind's Go type. Errors of all direct calls (Go methods, as
// opposed to HTTP requests) are *apierrors.StatusError.
func (s *Server) Create(content map[string]any) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	return s.create(res, content, params.WriteOptions{})
}

// resolveContent finds the resource for the content's apiVersion and kind. It converts the content of a
// built-in kind to the storage version.
func (s *Server) resolveContent(content map[string]any) (*catalog.KindVersion, map[string]any, error) {
	if why := jsonmap.FindNonJSON("content", content); why != "" {
		return nil, nil, apierrors.NewBadRequest(why)
	}
	gvk := schema.FromAPIVersionAndKind(jsonmap.Text(content, "apiVersion"), jsonmap.Text(content, "kind"))
	if r := s.catalog.ByType[gvk]; r != nil {
		return r, content, nil
	}
	at := s.servedAs(gvk)
	if at.View != nil {
		stored, err := at.View.In(content)
		return at.Res, stored, err
	}
	if at.Res != nil && at.Res.IsCustom {
		return at.Res, content, nil
	}
	r, err := s.kind(gvk.Kind)
	return r, content, err
}

// nameAttempts is how many generated names kube-apiserver tries before it gives up.
const nameAttempts = 8

func (s *Server) create(res *catalog.KindVersion, content map[string]any, w params.WriteOptions) (*Object, error) {
	learnSecret(res, content)
	object, meta, err := res.CopyForWrite(content)
	if err != nil {
		return nil, err
	}
	if err := s.checkCreatable(res, jsonmap.Text(meta, "name"), jsonmap.Text(meta, "namespace")); err != nil {
		return nil, err
	}
	if v := jsonmap.Text(meta, "resourceVersion"); v != "" && v != "0" && !w.DryRun {
		return nil, apireply.PlainError("resourceVersion should not be set on objects to be created")
	}
	if err := s.trackFields(res, object, nil, &w); err != nil {
		return nil, err
	}
	s.admission.TaintNewNode(res, object)
	if object, meta, err = s.admission.Mutate(res, object, meta, nil, w); err != nil {
		return nil, err
	}
	if err := w.Access.CheckWrite(res, object, nil); err != nil {
		return nil, err
	}
	generated := s.generateName(res, meta)
	s.dedupeEventName(res, object, meta)
	for _, system := range kind.SystemFields {
		delete(meta, system)
	}
	if !w.Managed {
		delete(meta, "managedFields")
	}
	ref := objectstore.RefOf(res, meta)
	meta["uid"] = s.identity.UID(res.RefKind, ref.Key())
	s.admission.ApplyDefaults(res, object)
	if res.Graceful {
		s.addTopologyLabels(meta, jsonmap.Text(jsonmap.Child(object, "spec"), "nodeName"))
	}
	state, err := s.applyCreateRules(res, object, ref)
	if err != nil {
		return nil, err
	}
	w.Query.Warn(state.Warnings)
	state.State = s.auth.WithRequester(res, state.State)
	meta["creationTimestamp"] = s.now()
	next := objectstore.Wrap(res, ref, 0, s.withRunMetadata(state.State, meta))
	if err := s.admission.Validate(res, next.Content(), nil, w); err != nil {
		return nil, err
	}
	if next, err = s.toStorage(next); err != nil {
		return nil, err
	}
	if err := s.fitIntoEtcd(next, w); err != nil {
		return nil, err
	}
	if s.store(res).Get(ref.Key()) != nil {
		return nil, alreadyExists(res, ref.Name, generated)
	}
	if err := s.chargeQuota(res, state.Content, w); err != nil {
		return nil, err
	}
	if w.DryRun {
		return next, nil
	}
	o := s.write(next.Resource(), nil, next.Content())
	if next.Resource() == res {
		o.CacheState(state.State)
	}
	return s.serveIfCRD(o)
}

// applyCreateRules defaults and validates a new object.
func (s *Server) applyCreateRules(res *catalog.KindVersion, object map[string]any, ref engine.Ref) (kind.Result, error) {
	if res.GroupKind == builtin.CRDKind {
		frozen.Freeze(object) // other runs send the same request, and share its decoded body
		return outline.Create(res.Rules, object)
	}
	return res.Rules.Create(object, s.allocated(res, ref))
}

// createOnUpdate creates the missing object of a PUT, for the few kinds that allow it.
func (s *Server) createOnUpdate(res *catalog.KindVersion, content map[string]any, w params.WriteOptions) (*Object, error) {
	if s.bare != nil {
		meta := jsonmap.Child(content, "metadata")
		if uid := jsonmap.Text(meta, "uid"); uid != "" {
			return nil, res.Conflict(jsonmap.Text(meta, "name"), "Precondition failed: UID in precondition: %s, UID in object meta: ", uid)
		}
		content = jsonmap.With(content, "metadata", jsonmap.With(meta, "resourceVersion", nil))
	}
	return s.create(res, content, w)
}

func alreadyExists(res *catalog.KindVersion, name string, generated bool) error {
	if generated {
		return apierrors.NewGenerateNameConflict(res.GroupResource, name, 1)
	}
	return apierrors.NewAlreadyExists(res.GroupResource, name)
}

// generateName sets a name from metadata.generateName if the object has none, and reports whether
// it did.
func (s *Server) generateName(res *catalog.KindVersion, meta map[string]any) bool {
	base := jsonmap.Text(meta, "generateName")
	if base == "" || jsonmap.Text(meta, "name") != "" {
		return false
	}
	for range nameAttempts {
		meta["name"] = s.identity.Name(res.RefKind, jsonmap.Text(meta, "namespace"), base)
		if s.store(res).Get(objectstore.RefOf(res, meta).Key()) == nil {
			break
		}
	}
	return true
}
