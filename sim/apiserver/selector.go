package apiserver

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// A selection says which objects of a resource a list or watch covers.
type selection struct {
	res       *resource // the version whose fields the selector names
	namespace string
	labels    labels.Selector
	fields    fields.Selector
}

func newSelection(at endpoint, namespace, labelSelector, fieldSelector string) (sel selection, err error) {
	sel.res, sel.namespace = at.res, namespace
	if sel.labels, err = labels.Parse(labelSelector); err != nil {
		return sel, badRequest("%v", err)
	}
	if sel.fields, err = fields.ParseSelector(fieldSelector); err == nil {
		sel.fields, err = sel.fields.Transform(func(label, value string) (string, string, error) {
			if at.isBuiltinView() { // for example, regarding.kind of events.k8s.io is stored as involvedObject.kind
				return builtin.Scheme.ConvertFieldLabel(at.as.GVK(), label, value)
			}
			_, err := at.res.selectable(label)
			return label, value, err
		})
	}
	if err != nil {
		return sel, badRequest("%v", err)
	}
	return sel, nil
}

// selectable returns the location of a field that field selectors support. For other fields it
// returns kube-apiserver's error.
func (r *resource) selectable(label string) (kind.Field, error) {
	switch {
	case label == "metadata.name" || label == "metadata.namespace" && r.Namespaced:
		return kind.Field{Path: label}, nil
	case r.Field == nil:
		return kind.Field{}, fmt.Errorf("field label not supported: %s", label)
	}
	return r.Field(label)
}

// everything reports whether the selection has no label or field selector.
func (sel selection) everything() bool { return sel.labels.Empty() && sel.fields.Empty() }

func (sel selection) matches(o *Object) bool {
	return (sel.namespace == "" || sel.namespace == o.ref.Namespace) &&
		sel.labels.Matches(labelView(child(o.meta(), "labels"))) && (sel.fields.Empty() || sel.fields.Matches(fieldView{sel.res, o}))
}

// labelView reads labels without converting them.
type labelView map[string]any

func (v labelView) Has(label string) bool   { _, ok := v[label]; return ok }
func (v labelView) Get(label string) string { return text(v, label) }

func (v labelView) Lookup(label string) (string, bool) {
	s, ok := v[label].(string)
	return s, ok
}

// fieldView reads fields by their path in the object.
type fieldView struct {
	res *resource
	o   *Object
}

func (v fieldView) Has(string) bool { return true }

func (v fieldView) Get(label string) string {
	at, _ := v.res.selectable(label) // newSelection has validated the label
	if value, found, _ := unstructured.NestedFieldNoCopy(v.o.content, strings.Split(at.Path, ".")...); found && value != nil && value != "" {
		return fmt.Sprint(value)
	}
	if label == "source" && v.res.key == "Event" { // clients of events.k8s.io set no source
		return text(v.o.content, "reportingComponent")
	}
	return at.Zero
}
