package values

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A KindSchema holds the schema and the validation of one version of a kind. It is safe for concurrent
// use.
type KindSchema struct {
	root       *node
	rules      *kind.Rules // nil if any content is valid
	namespaced bool
}

// NewKindSchema returns the kind that a CRD defines, in the given version, such as "v1".
func NewKindSchema(definition map[string]any, version string) (*KindSchema, error) {
	spec := asMap(definition["spec"])
	name, versions := asMap(definition["metadata"])["name"], asList(spec["versions"])
	i := slices.IndexFunc(versions, func(v any) bool { return asMap(v)["name"] == version })
	if i < 0 {
		return nil, fmt.Errorf("CRD %v: expected the version %q in spec.versions, found none: use a version that the CRD serves", name, version)
	}
	chosen := asMap(versions[i])
	if chosen["storage"] != true || chosen["served"] != true { // the version may not be served, and Define returns the storage version
		spec = jsonobj.WithKey(spec, "versions", []any{jsonobj.WithKey(jsonobj.WithKey(chosen, "storage", true), "served", true)})
		delete(spec, "conversion")
		definition = jsonobj.WithKey(definition, "spec", spec)
	}
	r, err := crd.Define(definition)
	if err != nil {
		return nil, fmt.Errorf("CRD %v: %w", name, err)
	}
	return &KindSchema{root: nodeOf(asMap(asMap(chosen["schema"])["openAPIV3Schema"]), 0), rules: r.Rules, namespaced: r.Namespaced}, nil
}

// KindOf returns the kind of an object that has no CRD. The schema is that of the Go type if the
// kind is built in or among served, such as the kinds of a pack. If a served kind has a CRD, that is
// used. For any other kind, Fields derives a schema from the sample.
func KindOf(sample map[string]any, served ...apiserver.Resource) *KindSchema {
	gvk := (&unstructured.Unstructured{Object: sample}).GroupVersionKind()
	all := slices.Concat(served, apiserver.Builtin())
	i := slices.IndexFunc(all, func(r apiserver.Resource) bool { return r.GVK() == gvk })
	if i < 0 {
		return &KindSchema{root: anything, namespaced: true}
	}
	r := &all[i]
	k := &KindSchema{root: anything, rules: r.Rules, namespaced: r.Namespaced}
	if k.rules == nil {
		k.rules = crd.RulesOf(r)
	}
	if r.Definition != nil {
		for _, v := range asList(asMap(r.Definition()["spec"])["versions"]) {
			if asMap(v)["name"] == gvk.Version {
				k.root = nodeOf(asMap(asMap(asMap(v)["schema"])["openAPIV3Schema"]), 0)
			}
		}
	}
	if !k.root.isStruct() && r.New != nil {
		root := *nodeOfType(r.New())
		root.complex = true // validation is Go code
		k.root = &root
	}
	return k
}

// Valid returns the error with which the API server would refuse to create an object, or to update
// old to it if old is not nil. It applies the schema and the CEL rules, but no webhook.
func (k *KindSchema) Valid(object, old map[string]any) error {
	if k.rules == nil {
		return nil
	}
	if old == nil {
		_, err := k.rules.Create(k.placed(object), nil)
		return err
	}
	stored, err := k.rules.Create(k.placed(old), nil)
	if err != nil {
		return fmt.Errorf("the old object: %w", err)
	}
	// A patch keeps what the server added to the old object, such as the selector of a Job.
	_, err = k.rules.Update(k.placed(jsonobj.MergePatch(stored.Content, delta.MergePatch(old, object))), stored.State, "", nil)
	return err
}

// placed returns an object with the metadata that the API server sets before it validates.
func (k *KindSchema) placed(object map[string]any) map[string]any {
	meta := jsonobj.WithKey(asMap(object["metadata"]), "uid", cmp.Or(asString(asMap(object["metadata"])["uid"]), "any"))
	meta["namespace"] = namespaceOf(object)
	if !k.namespaced {
		delete(meta, "namespace")
	}
	return jsonobj.WithKey(object, "metadata", meta)
}

func namespaceOf(object map[string]any) string {
	return cmp.Or(asString(asMap(object["metadata"])["namespace"]), "default")
}

func nameOf(object map[string]any) string { return asString(asMap(object["metadata"])["name"]) }
