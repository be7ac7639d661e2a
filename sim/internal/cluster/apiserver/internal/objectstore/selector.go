package objectstore

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// An ObjectFilter says which objects of a kind a list or watch covers.
type ObjectFilter struct {
	res       *catalog.KindVersion // the version whose fields the selector names
	Namespace string
	labels    labels.Selector
	fields    fields.Selector
}

// NewFilter parses the selectors of a list or watch. The error is a 400.
func NewFilter(at catalog.Endpoint, namespace, labelSelector, fieldSelector string) (sel ObjectFilter, err error) {
	sel.res, sel.Namespace = at.Res, namespace
	if sel.labels, err = labels.Parse(labelSelector); err != nil {
		return sel, apireply.BadRequest("%v", err)
	}
	if sel.fields, err = fields.ParseSelector(fieldSelector); err == nil {
		sel.fields, err = sel.fields.Transform(func(label, value string) (string, string, error) {
			if at.IsBuiltinView() { // for example, regarding.kind of events.k8s.io is stored as involvedObject.kind
				return builtin.Scheme.ConvertFieldLabel(at.Shown.GVK(), label, value)
			}
			_, err := selectable(at.Res, label)
			return label, value, err
		})
	}
	if err != nil {
		return sel, apireply.BadRequest("%v", err)
	}
	return sel, nil
}

// selectable returns the location of a field that field selectors support. For other fields it
// returns kube-apiserver's error.
func selectable(r *catalog.KindVersion, label string) (kind.Field, error) {
	switch {
	case label == "metadata.name" || label == "metadata.namespace" && r.Namespaced:
		return kind.Field{Path: label}, nil
	case r.Field == nil:
		return kind.Field{}, fmt.Errorf("field label not supported: %s", label)
	}
	return r.Field(label)
}

// Everything reports whether the selection has no label or field selector.
func (sel ObjectFilter) Everything() bool { return sel.labels.Empty() && sel.fields.Empty() }

// Matches reports whether the filter covers an object.
func (sel ObjectFilter) Matches(o *Object) bool {
	return (sel.Namespace == "" || sel.Namespace == o.ref.Namespace) &&
		sel.labels.Matches(labelView(jsonmap.Child(o.Meta(), "labels"))) && (sel.fields.Empty() || sel.fields.Matches(fieldView{sel.res, o}))
}

// labelView reads labels without converting them.
type labelView map[string]any

func (v labelView) Has(label string) bool   { _, ok := v[label]; return ok }
func (v labelView) Get(label string) string { return jsonmap.Text(v, label) }

func (v labelView) Lookup(label string) (string, bool) {
	s, ok := v[label].(string)
	return s, ok
}

// fieldView reads fields by their path in the object.
type fieldView struct {
	res *catalog.KindVersion
	o   *Object
}

func (v fieldView) Has(string) bool { return true }

func (v fieldView) Get(label string) string {
	at, _ := selectable(v.res, label) // NewFilter has validated the label
	if value, found, _ := unstructured.NestedFieldNoCopy(v.o.content, strings.Split(at.Path, ".")...); found && value != nil && value != "" {
		return fmt.Sprint(value)
	}
	if label == "source" && v.res.RefKind == "Event" { // clients of events.k8s.io set no source
		return jsonmap.Text(v.o.content, "reportingComponent")
	}
	return at.Zero
}
