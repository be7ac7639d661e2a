package apiserver

import (
	"encoding/json"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// apply performs server-side apply. data is the manager's complete applied configuration. A missing
// object is created, which the second result reports.
func (s *Server) apply(res *resource, ref engine.Ref, data []byte, w write) (*Object, bool, error) {
	intent, err := decodeBody(res, runtime.ContentTypeYAML, data)
	if err == nil && w.at.view != nil && res.custom {
		intent, err = w.at.toStorageVersion(intent)
	}
	if err != nil {
		return nil, false, err
	}
	if res.gk == crdKind {
		frozen.Freeze(intent) // an operator may apply the same schemas in every reconcile
	}
	old, err := s.find(res, ref, w.subresource)
	create := apierrors.IsNotFound(err) && w.subresource == "" && s.store(res).get(ref.Key()) == nil
	if err != nil && !create {
		return nil, false, err
	}
	before := map[string]any{"apiVersion": res.apiVersion, "kind": res.Kind, "metadata": map[string]any{}}
	if w.at.isBuiltinView() {
		before["apiVersion"] = w.at.as.apiVersion
	}
	if !create {
		before = old.content
	}
	content, err := s.mergeApply(res, before, intent, w)
	if err != nil {
		return nil, false, err
	}
	w.apply = true
	w.managed = true
	if !create {
		o, err := s.update(old, content, w)
		return o, false, err
	}
	meta := child(content, "metadata")
	if uid := text(meta, "uid"); uid != "" {
		return nil, false, conflict(res, ref.Name, "uid mismatch: the provided object specified uid %s, and no existing object was found", uid)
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
func (at endpoint) toStorageVersion(intent map[string]any) (map[string]any, error) {
	if text(intent, "apiVersion") != at.as.apiVersion {
		return nil, badRequest("invalid object type: %v, Kind=%v", intent["apiVersion"], intent["kind"])
	}
	return at.view.In(intent)
}

func decodeYAML(data []byte) (map[string]any, error) {
	if json.Valid(data) { // most clients send JSON, which is much faster to parse
		return decodeObject(data)
	}
	converted, err := yaml.YAMLToJSON(data)
	if err != nil {
		return nil, badRequest("error decoding YAML: %v", err)
	}
	return decodeObject(converted)
}

// mergeApply returns the object with the applied configuration merged in and managedFields updated.
func (s *Server) mergeApply(res *resource, before, intent map[string]any, w write) (map[string]any, error) {
	entries := managedEntriesOf(before)
	before = withUndatedEntries(before, entries)
	result, err := s.manageFields(res, managedWrite{by: w.managerID(), intent: true, force: w.force}, before, intent)
	// An apply that changes nothing yields the stored object, which needs no conversion.
	if err == nil && w.at.isBuiltinView() && result["apiVersion"] != res.apiVersion {
		result, err = w.at.view.In(result)
	}
	if err != nil {
		return nil, &apierrors.StatusError{ErrStatus: statusOf(err)}
	}
	meta := maps.Clone(child(result, "metadata"))
	setEntries(meta, datedEntries(managedEntriesOf(result), entries, s.now()))
	return with(result, "metadata", meta), nil
}

// completeIdentity sets the name and namespace from the request path on an object that apply
// creates.
func completeIdentity(content map[string]any, ref engine.Ref) error {
	meta := child(content, "metadata")
	if name := text(meta, "name"); name != "" && name != ref.Name {
		return otherName(name, ref.Name)
	}
	meta["name"] = ref.Name
	if ref.Namespace == "" {
		delete(meta, "namespace")
	} else if text(meta, "namespace") == "" {
		meta["namespace"] = ref.Namespace
	}
	if text(meta, "namespace") != ref.Namespace {
		return otherNamespace()
	}
	return nil
}
