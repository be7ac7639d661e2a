package apiserver

import (
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/patches"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// scaleOf returns the Scale subresource of an object.
func scaleOf(o *Object) map[string]any {
	at, meta := o.Resource().Scale, map[string]any{}
	for _, key := range []string{"name", "namespace", "uid", "resourceVersion", "creationTimestamp"} {
		jsonmap.Set(meta, key, o.Meta()[key])
	}
	replicas := func(path string) any {
		if n, found, err := unstructured.NestedInt64(o.Content(), splitPath(path)...); found && err == nil {
			return n
		}
		return int64(0)
	}
	status := map[string]any{"replicas": replicas(at.StatusReplicasPath)}
	if at.LabelSelectorPath != nil {
		selector, _, _ := unstructured.NestedFieldNoCopy(o.Content(), splitPath(*at.LabelSelectorPath)...)
		jsonmap.Set(status, "selector", selectorText(selector))
	}
	return map[string]any{"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": meta,
		"spec": map[string]any{"replicas": replicas(at.SpecReplicasPath)}, "status": status}
}

// splitPath splits a path such as ".spec.replicas" into field names.
func splitPath(path string) []string { return strings.Split(strings.TrimPrefix(path, "."), ".") }

// selectorText formats a label selector as a string. Custom resources already store it as one.
func selectorText(v any) any {
	m, ok := v.(map[string]any)
	if !ok {
		return v
	}
	var selector metav1.LabelSelector
	if m["matchLabels"] == nil && m["matchExpressions"] == nil {
		m = map[string]any{"matchLabels": m} // a ReplicationController has a plain label map
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(m, &selector); err != nil {
		return nil
	}
	return metav1.FormatLabelSelector(&selector)
}

func scaleResponse(o *Object) *engine.Response {
	return &engine.Response{Status: http.StatusOK, Header: apireply.JSONHeader, Body: kind.AppendJSON(nil, scaleOf(o)), Version: o.Version()}
}

func (s *Server) serveScale(to *route, _ *params.RequestOptions, _ *engine.Request) (*engine.Response, error) {
	o, err := s.find(to.Res, to.ref(), "")
	if err != nil {
		return nil, err
	}
	return scaleResponse(o), nil
}

func (s *Server) updateScale(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	old, err := s.find(to.Res, to.ref(), "")
	if err != nil {
		return nil, err
	}
	w := to.newWrite(q, r)
	var wanted map[string]any
	var entries []any
	if r.Method == http.MethodPatch && types.PatchType(apireply.MediaType(r.Header["Content-Type"])) == types.ApplyPatchType {
		w.Apply = true
		w.Managed = true
		wanted, entries, err = s.applyScale(old, r.Body, w)
	} else {
		wanted, err = requestedScale(old, r)
	}
	if err == nil {
		wanted, err = s.admission.ReviewSubresource(to.ref(), w, runtime.DeepCopyJSON(wanted), scaleOf(old))
	}
	if err != nil {
		return nil, err
	}
	replicas, _ := jsonmap.Integer(jsonmap.Child(wanted, "spec"), "replicas")
	if replicas < 0 && !to.Res.IsCustom { // a custom resource is validated by its schema
		return nil, apierrors.NewInvalid(scaleKind.GroupKind, to.name, field.ErrorList{
			field.Invalid(field.NewPath("spec", "replicas"), replicas, "must be greater than or equal to 0")})
	}
	content := runtime.DeepCopyJSON(old.Content())
	if err := unstructured.SetNestedField(content, replicas, splitPath(to.Res.Scale.SpecReplicasPath)...); err != nil {
		return nil, apireply.BadRequest("%v", err)
	}
	if seen := jsonmap.Text(jsonmap.Child(wanted, "metadata"), "resourceVersion"); seen != "" {
		jsonmap.Child(content, "metadata")["resourceVersion"] = seen
	}
	if w.Apply {
		ownership.SetEntries(jsonmap.Child(content, "metadata"), entries)
	}
	w.Subresource = ""
	w.Reviewed = true
	w.Scale = true
	o, err := s.update(old, content, w)
	if err == nil {
		o, err = s.inVersion(to.Res, o)
	}
	if err != nil {
		return nil, err
	}
	return scaleResponse(o), nil
}

// requestedScale returns the Scale of a PUT, or the result of a patch other than an apply.
func requestedScale(old *Object, r *engine.Request) (map[string]any, error) {
	if r.Method == http.MethodPut {
		return httpbody.Decode(scaleKind, r.Header["Content-Type"], r.Body)
	}
	patch := patches.For(old.Resource(), types.PatchType(apireply.MediaType(r.Header["Content-Type"])))
	if patch == nil {
		return nil, patches.UnsupportedType(old.Resource())
	}
	return patch(objectstore.Wrap(scaleKind, old.Ref(), 0, scaleOf(old)), r.Body)
}
