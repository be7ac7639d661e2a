package apiserver

import (
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// apply performs server-side apply. data is the manager's complete applied configuration. A missing
// object is created, which the second result reports.
func (s *Server) apply(res *catalog.KindVersion, ref engine.Ref, data []byte, w params.WriteOptions) (*Object, bool, error) {
	intent, err := httpbody.Decode(res, runtime.ContentTypeYAML, data)
	if err == nil && w.At.View != nil && res.IsCustom {
		intent, err = toStorageVersion(w.At, intent)
	}
	if err != nil {
		return nil, false, err
	}
	if res.GroupKind == builtin.CRDKind {
		frozen.Freeze(intent) // an operator may apply the same schemas in every reconcile
	}
	old, err := s.find(res, ref, w.Subresource)
	create := apierrors.IsNotFound(err) && w.Subresource == "" && s.store(res).Get(ref.Key()) == nil
	if err != nil && !create {
		return nil, false, err
	}
	before := map[string]any{"apiVersion": res.APIVersion, "kind": res.Kind, "metadata": map[string]any{}}
	if w.At.IsBuiltinView() {
		before["apiVersion"] = w.At.Shown.APIVersion
	}
	if !create {
		before = old.Content()
	}
	content, err := s.mergeApply(res, before, intent, w)
	if err != nil {
		return nil, false, err
	}
	w.Apply = true
	w.Managed = true
	if !create {
		o, err := s.update(old, content, w)
		return o, false, err
	}
	meta := jsonmap.Child(content, "metadata")
	if uid := jsonmap.Text(meta, "uid"); uid != "" {
		return nil, false, res.Conflict(ref.Name, "uid mismatch: the provided object specified uid %s, and no existing object was found", uid)
	}
	delete(meta, "resourceVersion") // unlike the UID, it is no precondition for a missing object
	if err := completeIdentity(content, ref); err != nil {
		return nil, false, err
	}
	o, err := s.create(res, content, w)
	return o, true, err
}

// toStorageVersion converts an applied configuration to the storage version of a custom kind whose other
// versions have no schema. A real server merges in the version of the request instead.
func toStorageVersion(at catalog.Endpoint, intent map[string]any) (map[string]any, error) {
	if jsonmap.Text(intent, "apiVersion") != at.Shown.APIVersion {
		return nil, apireply.BadRequest("invalid object type: %v, Kind=%v", intent["apiVersion"], intent["kind"])
	}
	return at.View.In(intent)
}

// mergeApply returns the object with the applied configuration merged in and managedFields updated.
func (s *Server) mergeApply(res *catalog.KindVersion, before, intent map[string]any, w params.WriteOptions) (map[string]any, error) {
	entries := ownership.EntriesOf(before)
	before = ownership.WithUndatedEntries(before, entries)
	result, err := res.Managers.Manage(ownership.ManagedWrite{By: w.ManagerID(), Intent: true, Force: w.Force}, before, intent, customVersions{server: s, res: res})
	// An apply that changes nothing yields the stored object, which needs no conversion.
	if err == nil && w.At.IsBuiltinView() && result["apiVersion"] != res.APIVersion {
		result, err = w.At.View.In(result)
	}
	if err != nil {
		return nil, &apierrors.StatusError{ErrStatus: apireply.StatusOf(err)}
	}
	meta := maps.Clone(jsonmap.Child(result, "metadata"))
	ownership.SetEntries(meta, ownership.DatedEntries(ownership.EntriesOf(result), entries, s.now()))
	return jsonmap.With(result, "metadata", meta), nil
}

// completeIdentity sets the name and namespace from the request path on an object that apply
// creates.
func completeIdentity(content map[string]any, ref engine.Ref) error {
	meta := jsonmap.Child(content, "metadata")
	if name := jsonmap.Text(meta, "name"); name != "" && name != ref.Name {
		return otherName(name, ref.Name)
	}
	meta["name"] = ref.Name
	if ref.Namespace == "" {
		delete(meta, "namespace")
	} else if jsonmap.Text(meta, "namespace") == "" {
		meta["namespace"] = ref.Namespace
	}
	if jsonmap.Text(meta, "namespace") != ref.Namespace {
		return otherNamespace()
	}
	return nil
}
