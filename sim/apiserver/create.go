package apiserver

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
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
	return s.create(res, content, write{})
}

// resolveContent finds the resource for the content's apiVersion and kind. It converts the content of a
// built-in kind to the storage version.
func (s *Server) resolveContent(content map[string]any) (*resource, map[string]any, error) {
	if why := findNonJSON("content", content); why != "" {
		return nil, nil, apierrors.NewBadRequest(why)
	}
	gvk := schema.FromAPIVersionAndKind(text(content, "apiVersion"), text(content, "kind"))
	if r := s.catalog.byType[gvk]; r != nil {
		return r, content, nil
	}
	at := s.servedAs(gvk)
	if at.view != nil {
		stored, err := at.view.In(content)
		return at.res, stored, err
	}
	if at.res != nil && at.res.custom {
		return at.res, content, nil
	}
	r, err := s.kind(gvk.Kind)
	return r, content, err
}

// A write holds the options of one write.
type write struct {
	at          endpoint // the API version that the request addressed; zero for direct Go calls
	subresource string
	put         bool // the write replaces the whole object, as opposed to patching it
	apply       bool // the write is a server-side apply
	dryRun      bool
	manager     string
	force       bool    // an apply may take over fields of other managers
	query       *query  // the HTTP request's options; nil for direct Go calls
	access      *access // the request's authorization; nil unless RBAC applies
	managed     bool    // managedFields are already computed
	scale       bool    // the write comes through the scale subresource
	reviewed    bool    // admission has already run
}

// nameAttempts is how many generated names kube-apiserver tries before it gives up.
const nameAttempts = 8

// systemFields are the metadata fields that a client cannot set on create.
var systemFields = []string{"uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink", "resourceVersion"}

func (s *Server) create(res *resource, content map[string]any, w write) (*Object, error) {
	object, meta, err := res.copyForWrite(content)
	if err != nil {
		return nil, err
	}
	if err := s.checkCreatable(res, text(meta, "name"), text(meta, "namespace")); err != nil {
		return nil, err
	}
	if v := text(meta, "resourceVersion"); v != "" && v != "0" && !w.dryRun {
		return nil, plainError("resourceVersion should not be set on objects to be created")
	}
	if err := s.trackFields(res, object, nil, &w); err != nil {
		return nil, err
	}
	s.taintNewNode(res, object)
	if object, meta, err = s.mutate(res, object, meta, nil, w); err != nil {
		return nil, err
	}
	if err := w.access.checkWrite(res, object, nil); err != nil {
		return nil, err
	}
	generated := s.generateName(res, meta)
	s.dedupeEventName(res, object, meta)
	for _, system := range systemFields {
		delete(meta, system)
	}
	if !w.managed {
		delete(meta, "managedFields")
	}
	ref := refOf(res, meta)
	meta["uid"] = s.identity.uid(res.key, ref.Key())
	s.applyAdmissionDefaults(res, object)
	if res.graceful {
		s.addTopologyLabels(meta, text(child(object, "spec"), "nodeName"))
	}
	state, err := s.applyCreateRules(res, object, ref)
	if err != nil {
		return nil, err
	}
	w.query.warn(state.Warnings)
	state.State = s.withRequester(res, state.State)
	meta["creationTimestamp"] = s.now()
	next := &Object{res: res, ref: ref, key: ref.Key(), content: s.withRunMetadata(state.State, meta)}
	if err := s.validate(res, next.content, nil, w); err != nil {
		return nil, err
	}
	if next, err = s.toStorage(next); err != nil {
		return nil, err
	}
	if err := s.fitIntoEtcd(next, w); err != nil {
		return nil, err
	}
	if s.store(res).get(ref.Key()) != nil {
		return nil, alreadyExists(res, ref.Name, generated)
	}
	if err := s.chargeQuota(res, state.Content, w); err != nil {
		return nil, err
	}
	if w.dryRun {
		return next, nil
	}
	o := s.write(next.res, nil, next.content)
	if next.res == res {
		o.cacheState(state.State)
	}
	return s.serveIfCRD(o)
}

// applyCreateRules defaults and validates a new object.
func (s *Server) applyCreateRules(res *resource, object map[string]any, ref engine.Ref) (kind.Result, error) {
	if res.gk == crdKind {
		frozen.Freeze(object) // other runs send the same request, and share its decoded body
		return outline.Create(res.Rules, object)
	}
	return res.Rules.Create(object, s.allocated(res, ref))
}

// createOnUpdate creates the missing object of a PUT, for the few kinds that allow it.
func (s *Server) createOnUpdate(res *resource, content map[string]any, w write) (*Object, error) {
	if s.bare != nil {
		meta := child(content, "metadata")
		if uid := text(meta, "uid"); uid != "" {
			return nil, conflict(res, text(meta, "name"), "Precondition failed: UID in precondition: %s, UID in object meta: ", uid)
		}
		content = with(content, "metadata", with(meta, "resourceVersion", nil))
	}
	return s.create(res, content, w)
}

func alreadyExists(res *resource, name string, generated bool) error {
	if generated {
		return apierrors.NewGenerateNameConflict(res.gr, name, 1)
	}
	return apierrors.NewAlreadyExists(res.gr, name)
}

// generateName sets a name from metadata.generateName if the object has none, and reports whether
// it did.
func (s *Server) generateName(res *resource, meta map[string]any) bool {
	base := text(meta, "generateName")
	if base == "" || text(meta, "name") != "" {
		return false
	}
	for range nameAttempts {
		meta["name"] = s.identity.name(res.key, text(meta, "namespace"), base)
		if s.store(res).get(refOf(res, meta).Key()) == nil {
			break
		}
	}
	return true
}

func refOf(res *resource, meta map[string]any) engine.Ref {
	return engine.Ref{Kind: res.key, Namespace: text(meta, "namespace"), Name: text(meta, "name")}
}
