package apiserver

import (
	"maps"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Load creates or replaces an object for fixtures and scenarios, without optimistic locking. It
// keeps fields that a client could not set: status, uid, finalizers, creationTimestamp,
// deletionTimestamp and generation. Omitted ones are filled in as by Create, except that an
// existing object keeps its status, uid, timestamps and generation.
//
// The object, including its status, is validated as in a request. Content equal to the stored
// object writes nothing. As with Create, the caller must not modify content afterwards.
func (s *Server) Load(content map[string]any) (*Object, error) {
	return s.load(content, params.WriteOptions{})
}

// load is Load. Of the write, it uses only what trackFields does.
func (s *Server) load(content map[string]any, w params.WriteOptions) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	learnSecret(res, content)
	object, meta, err := res.CopyForWrite(content)
	if err != nil {
		return nil, err
	}
	s.ensureNamespace(jsonmap.Text(meta, "namespace"))
	s.generateName(res, meta)
	ref := objectstore.RefOf(res, meta)
	old, err := s.existing(res, ref)
	if err != nil {
		return nil, err
	}
	given := maps.Clone(meta)
	if old != nil {
		inherit(object, given, old)
	} else if jsonmap.Text(given, "uid") == "" {
		given["uid"] = s.identity.UID(res.RefKind, ref.Key())
	}
	if given["creationTimestamp"] == nil {
		given["creationTimestamp"] = s.now()
	}
	for _, system := range kind.SystemFields {
		delete(meta, system)
	}
	meta["uid"] = given["uid"]
	next, err := s.prepareLoaded(res, object)
	if err != nil {
		return nil, err
	}
	final := jsonmap.Child(next, "metadata")
	for _, key := range append([]string{"generation"}, kind.SystemFields...) {
		if given[key] != nil {
			final[key] = given[key]
		}
	}
	if old == nil {
		delete(final, "resourceVersion")
	} else if _, chosen := jsonmap.Integer(meta, "generation"); !chosen && final["generation"] != nil && specChanged(next, old) {
		generation, _ := jsonmap.Integer(old.Meta(), "generation")
		final["generation"] = generation + 1
	}
	if err := s.trackFields(res, next, old, &w); err != nil {
		return nil, err
	}
	unsaved, err := s.toStorage(objectstore.Wrap(res, engine.Ref{}, 0, next))
	if err != nil {
		return nil, err
	}
	if old != nil {
		if old = old.AsStored(); jsonmap.Equal(unsaved.Content(), old.Content()) {
			return old, nil
		}
	}
	return s.serveIfCRD(s.write(unsaved.Resource(), old, unsaved.Content()))
}

// existing returns an object in the version res, or nil if it does not exist.
func (s *Server) existing(res *catalog.KindVersion, ref engine.Ref) (*Object, error) {
	if o := s.store(res).Get(ref.Key()); o != nil {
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
	learnSecret(res, content)
	object, meta, err := res.CopyForWrite(content)
	if err != nil {
		return nil, err
	}
	old, err := s.existing(res, objectstore.RefOf(res, meta))
	if err != nil {
		return nil, err
	}
	if old == nil {
		s.ensureNamespace(jsonmap.Text(meta, "namespace"))
		if err := s.checkCreatable(res, jsonmap.Text(meta, "name"), jsonmap.Text(meta, "namespace")); err != nil {
			return nil, err
		}
		if err := s.chargeQuota(res, object, params.WriteOptions{}); err != nil {
			return nil, err
		}
	}
	if old != nil && res.RefKind == "PersistentVolumeClaim" && content["status"] == nil { // patch instead: replacing the claim would unbind its volume
		return s.Patch(old.Ref(), types.MergePatchType, kind.AppendJSON(nil, content), "")
	}
	if object, _, err = s.admission.Mutate(res, object, meta, old, params.WriteOptions{}); err != nil {
		return nil, err
	}
	if res.Rules.Code().Below["status"] != nil { // webhooks cannot change the status
		jsonmap.Set(object, "status", content["status"])
	}
	if err := s.admission.Validate(res, object, old, params.WriteOptions{}); err != nil {
		return nil, err
	}
	if old != nil {
		if err := s.chargeQuotaIncrease(old, object, params.WriteOptions{}); err != nil {
			return nil, err
		}
	}
	return s.Load(object)
}

// serveIfCRD starts serving the kind if o is a CRD.
func (s *Server) serveIfCRD(o *Object) (*Object, error) {
	if o.Resource().GroupKind == builtin.CRDKind {
		return o, s.serveCRD(o)
	}
	return o, nil
}

// prepareLoaded defaults and validates an object as a create, and then applies its status.
func (s *Server) prepareLoaded(res *catalog.KindVersion, object map[string]any) (map[string]any, error) {
	s.admission.ApplyDefaults(res, object)
	state, err := res.Rules.Create(object, s.allocated(res, objectstore.RefOf(res, jsonmap.Child(object, "metadata"))))
	if err != nil {
		return nil, err
	}
	if state.TellsTime { // the status update below needs real timestamps
		state.State = res.Rules.State(s.withCurrentTime(state.Content).(map[string]any))
	}
	if status := object["status"]; hasStatus(status) && res.Rules.Code().Below["status"] != nil {
		if state, err = res.Rules.Update(jsonmap.With(state.Content, "status", status), state.State, "status", nil); err != nil {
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
			jsonmap.Set(meta, key, old.Meta()[key])
		}
	}
	meta["resourceVersion"] = old.Meta()["resourceVersion"]
	if object["status"] == nil {
		jsonmap.Set(object, "status", old.Content()["status"])
	}
}

// specChanged reports whether a replacement changes anything besides metadata and the status
// subresource.
func specChanged(next map[string]any, old *Object) bool {
	wanted := func(content map[string]any) map[string]any {
		c := maps.Clone(content)
		delete(c, "metadata")
		if old.Resource().Status {
			delete(c, "status")
		}
		return c
	}
	return !jsonmap.Equal(wanted(next), wanted(old.Content()))
}
