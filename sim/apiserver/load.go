package apiserver

import (
	"maps"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Load creates or replaces an object for fixtures and scenarios, without optimistic locking. It
// keeps fields that a client could not set: status, uid, finalizers, creationTimestamp,
// deletionTimestamp and generation. Omitted ones are filled in as by Create, except that an
// existing object keeps its status, uid, timestamps and generation.
//
// The object, including its status, is validated as in a request. Content equal to the stored
// object writes nothing. As with Create, the caller must not modify content afterwards.
func (s *Server) Load(content map[string]any) (*Object, error) { return s.load(content, write{}) }

// load is Load. Of the write, it uses only what trackFields does.
func (s *Server) load(content map[string]any, w write) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	object, meta, err := res.copyForWrite(content)
	if err != nil {
		return nil, err
	}
	s.ensureNamespace(text(meta, "namespace"))
	s.generateName(res, meta)
	ref := refOf(res, meta)
	old, err := s.existing(res, ref)
	if err != nil {
		return nil, err
	}
	given := maps.Clone(meta)
	if old != nil {
		inherit(object, given, old)
	} else if text(given, "uid") == "" {
		given["uid"] = s.identity.uid(res.key, ref.Key())
	}
	if given["creationTimestamp"] == nil {
		given["creationTimestamp"] = s.now()
	}
	for _, system := range systemFields {
		delete(meta, system)
	}
	meta["uid"] = given["uid"]
	next, err := s.prepareLoaded(res, object)
	if err != nil {
		return nil, err
	}
	final := child(next, "metadata")
	for _, key := range append([]string{"generation"}, systemFields...) {
		if given[key] != nil {
			final[key] = given[key]
		}
	}
	if old == nil {
		delete(final, "resourceVersion")
	} else if _, chosen := integer(meta, "generation"); !chosen && final["generation"] != nil && specChanged(next, old) {
		generation, _ := integer(old.meta(), "generation")
		final["generation"] = generation + 1
	}
	if err := s.trackFields(res, next, old, &w); err != nil {
		return nil, err
	}
	unsaved, err := s.toStorage(&Object{res: res, content: next})
	if err != nil {
		return nil, err
	}
	if old != nil {
		if old = old.asStored(); equal(unsaved.content, old.content) {
			return old, nil
		}
	}
	return s.serveIfCRD(s.write(unsaved.res, old, unsaved.content))
}

// existing returns an object in the version res, or nil if it does not exist.
func (s *Server) existing(res *resource, ref engine.Ref) (*Object, error) {
	if o := s.store(res).get(ref.Key()); o != nil {
		return s.inVersion(res, o)
	}
	return nil, nil
}

// Apply is Load on behalf of a user: the write passes through admission.
func (s *Server) Apply(content map[string]any) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	object, meta, err := res.copyForWrite(content)
	if err != nil {
		return nil, err
	}
	old, err := s.existing(res, refOf(res, meta))
	if err != nil {
		return nil, err
	}
	if old == nil {
		s.ensureNamespace(text(meta, "namespace"))
		if err := s.checkCreatable(res, text(meta, "name"), text(meta, "namespace")); err != nil {
			return nil, err
		}
		if err := s.chargeQuota(res, object, write{}); err != nil {
			return nil, err
		}
	}
	if old != nil && res.key == "PersistentVolumeClaim" && content["status"] == nil { // patch instead: replacing the claim would unbind its volume
		return s.Patch(old.ref, types.MergePatchType, kind.AppendJSON(nil, content), "")
	}
	if object, _, err = s.mutate(res, object, meta, old, write{}); err != nil {
		return nil, err
	}
	if res.Rules.Code().Below["status"] != nil { // webhooks cannot change the status
		set(object, "status", content["status"])
	}
	if err := s.validate(res, object, old, write{}); err != nil {
		return nil, err
	}
	if old != nil {
		if err := s.chargeQuotaIncrease(old, object, write{}); err != nil {
			return nil, err
		}
	}
	return s.Load(object)
}

// serveIfCRD starts serving the kind if o is a CRD.
func (s *Server) serveIfCRD(o *Object) (*Object, error) {
	if o.res.gk == crdKind {
		return o, s.serveCRD(o)
	}
	return o, nil
}

// prepareLoaded defaults and validates an object as a create, and then applies its status.
func (s *Server) prepareLoaded(res *resource, object map[string]any) (map[string]any, error) {
	s.applyAdmissionDefaults(res, object)
	state, err := res.Rules.Create(object, s.allocated(res, refOf(res, child(object, "metadata"))))
	if err != nil {
		return nil, err
	}
	if state.TellsTime { // the status update below needs real timestamps
		state.State = res.Rules.State(s.withCurrentTime(state.Content).(map[string]any))
	}
	if status := object["status"]; hasStatus(status) && res.Rules.Code().Below["status"] != nil {
		if state, err = res.Rules.Update(with(state.Content, "status", status), state.State, "status", nil); err != nil {
			return nil, err
		}
	}
	return s.withRunMetadata(state.State, nil), nil
}

// hasStatus reports whether a status is set. The "status: {}" of many samples does not count.
func hasStatus(status any) bool {
	fields, ok := status.(map[string]any)
	return status != nil && (!ok || len(fields) > 0)
}

// inherit copies the fields that a replacement omits from the old object.
func inherit(object, meta map[string]any, old *Object) {
	for _, key := range []string{"uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "generation"} {
		if meta[key] == nil {
			set(meta, key, old.meta()[key])
		}
	}
	meta["resourceVersion"] = old.meta()["resourceVersion"]
	if object["status"] == nil {
		set(object, "status", old.content["status"])
	}
}

// specChanged reports whether a replacement changes anything besides metadata and the status
// subresource.
func specChanged(next map[string]any, old *Object) bool {
	wanted := func(content map[string]any) map[string]any {
		c := maps.Clone(content)
		delete(c, "metadata")
		if old.res.Status {
			delete(c, "status")
		}
		return c
	}
	return !equal(wanted(next), wanted(old.content))
}
