package syntax

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// An Object is a Kubernetes object, or a record of an external system, as decoded JSON. Numbers are
// int64 or float64.
type Object struct {
	Kind    string // the name of the object's kind in the Catalog
	Content map[string]any
	Pos     Pos
	// Fields maps field paths to their positions, for At.
	Fields map[string]Pos `json:"-"`
}

// Key returns "namespace/name" or "name".
func (o *Object) Key() string {
	content := unstructured.Unstructured{Object: o.Content}
	return strings.TrimPrefix(content.GetNamespace()+"/"+content.GetName(), "/")
}

// At returns the position of a field, given its path in the API server's notation:
// "spec.tolerations[0].effect". For a missing field it returns the position of the closest parent.
func (o *Object) At(path string) Pos {
	for path != "" {
		if at, ok := o.Fields[path]; ok {
			return at
		}
		path = path[:max(0, strings.LastIndexAny(path, ".["))]
	}
	return o.Pos
}

// Object returns a field for a Kubernetes object. *to stays nil if the value is invalid.
func (r *Reader) Object(name, about string, to **Object) Field {
	return Field{
		Name: name, About: about, Type: "an object as in a manifest",
		Schema: r.Catalog.objectSchema,
		Read:   func(n *yaml.Node) { *to = r.object(n) },
	}
}

// Objects returns a field for a list of Kubernetes objects.
func (r *Reader) Objects(name, about string, to *[]Object) Field {
	return Field{
		Name: name, About: about, Type: "a list of objects as in manifests",
		Schema: func() Schema { return ListOf(r.Catalog.objectSchema()) },
		Read: func(n *yaml.Node) {
			r.ReadList(n, name, func(n *yaml.Node) {
				if o := r.object(n); o != nil {
					*to = append(*to, *o)
				}
			})
		},
		Write: func() (any, bool) {
			all := make([]map[string]any, 0, len(*to))
			for _, o := range *to {
				all = append(all, o.Content)
			}
			return all, len(all) > 0
		},
	}
}

func (c *Catalog) objectSchema() Schema {
	metadata := Schema{"type": "object", "required": []string{"name"}, "properties": map[string]Schema{"name": textSchema(), "namespace": textSchema()}}
	whole := Schema{
		"type":       "object",
		"required":   []string{"apiVersion", "kind", "metadata"},
		"properties": map[string]Schema{"apiVersion": textSchema(), "kind": Words(c.objectKinds()), "metadata": metadata},
	}
	return Schema{"anyOf": []Schema{whole, {"type": "object", "required": []string{"sample"}, "properties": map[string]Schema{"sample": textSchema()}}}}
}

// Tree returns a field for an arbitrary mapping, decoded as JSON.
func (r *Reader) Tree(name, about string, to *map[string]any) Field {
	return Field{
		Name: name, About: about, Type: "a mapping",
		Schema: func() Schema { return Schema{"type": "object"} },
		Read:   func(n *yaml.Node) { *to = r.tree(n, name) },
	}
}

// object decodes a Kubernetes object and validates its kind, name and namespace. It returns nil
// after reporting an error.
func (r *Reader) object(n *yaml.Node) *Object {
	problems := r.problems
	o := &Object{Content: r.tree(n, "the object"), Pos: r.Pos(n)}
	if o.Content != nil {
		o.Kind = r.identify(n)
	}
	if r.problems > problems {
		r.Nodes.Broken = true
		return nil
	}
	o.Fields = map[string]Pos{}
	r.positions(o.Fields, "", n)
	if o.Content["kind"] == "Node" {
		r.Nodes.Add(Name{o.Key(), o.Pos})
	}
	return o
}

// positions records the position of every nested value by its path.
func (r *Reader) positions(all map[string]Pos, path string, n *yaml.Node) {
	n = resolve(n)
	switch n.Kind {
	case yaml.MappingNode:
		for _, e := range r.pairs(n) {
			field := strings.TrimPrefix(path+"."+e.Key.Value, ".")
			all[field] = r.Pos(e.Value)
			r.positions(all, field, e.Value)
		}
	case yaml.SequenceNode:
		for i, item := range n.Content {
			field := fmt.Sprintf("%s[%d]", path, i)
			all[field] = r.Pos(item)
			r.positions(all, field, item)
		}
	}
}

// identify validates the apiVersion, kind, name and namespace of an object, and returns its kind.
func (r *Reader) identify(n *yaml.Node) string {
	if sample := r.Field(n, "sample"); sample != nil && r.Field(n, "apiVersion") == nil {
		r.Errorf(r.Pos(sample), "a sample comes from the operator's repository: add operator: KIND under given")
		return ""
	}
	version, kind := r.member(n, "an object", "apiVersion"), r.member(n, "an object", "kind")
	if kind.Text == "List" {
		r.Errorf(kind.Pos, "a List is not supported here: write its items as separate objects")
		return ""
	}
	k := r.objectKind(version, kind)
	metadata := r.Field(n, "metadata")
	switch {
	case metadata == nil:
		r.Errorf(r.Pos(n), "an object needs the field %q", "metadata")
		return k.Name
	case metadata.Kind != yaml.MappingNode:
		r.Errorf(r.Pos(metadata), "metadata: expected a mapping, found %s", Describe(metadata))
		return k.Name
	}
	r.member(metadata, "the metadata of an object", "name")
	namespace := r.Field(metadata, "namespace")
	switch {
	case namespace != nil && k.Name != "" && !k.Namespaced:
		r.Errorf(r.Pos(namespace), "a %s is cluster-scoped: remove the namespace", kind.Text)
	case namespace != nil:
		r.ReadText(namespace, "namespace")
	case k.Namespaced:
		r.Errorf(r.Pos(metadata), "a %s is namespaced: expected the field %q", kind.Text, "namespace")
	}
	return k.Name
}

// objectKind looks up a kind by an object's apiVersion and kind. It returns the zero Kind after
// reporting an error.
func (r *Reader) objectKind(version, kind Name) expr.Kind {
	var versions []string
	for _, k := range r.Catalog.Kinds {
		if k.Kind != kind.Text {
			continue
		}
		for _, v := range k.Served {
			if v.String() == version.Text {
				return k
			}
		}
		versions = append(versions, k.Served[0].String())
	}
	if len(versions) == 0 {
		r.IsOneOf(kind, "kind", r.Catalog.objectKinds())
	} else if version.Text != "" {
		slices.Sort(versions)
		r.Errorf(version.Pos, "the apiVersion of a %s is %s, found %s", kind.Text, strings.Join(versions, " or "), version.Text)
	}
	return expr.Kind{}
}

// Field returns the value of a field of a mapping, or nil.
func (r *Reader) Field(n *yaml.Node, name string) *yaml.Node {
	for _, e := range r.pairs(resolve(n)) {
		if e.Key.Value == name {
			return e.Value
		}
	}
	return nil
}

// member reads a required string field.
func (r *Reader) member(n *yaml.Node, what, name string) Name {
	value := r.Field(n, name)
	if value == nil {
		r.Errorf(r.Pos(n), "%s needs the field %q", what, name)
		return Name{Pos: r.Pos(n)}
	}
	return r.ReadText(value, name)
}
