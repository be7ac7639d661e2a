package builtin

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/versioned"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

//go:embed discovery.json
var recorded []byte

// Resources returns the built-in kinds that are stored.
func Resources() []kind.Resource { return slices.Clone(all().stored) }

// Requests returns the kinds that are accepted in requests but never stored: bindings and reviews.
func Requests() []kind.Resource { return slices.Clone(all().requestOnly) }

// New returns an empty object of a built-in kind.
func New(gvk schema.GroupVersionKind) runtime.Object { return versioned.New(gvk) }

// Versions returns the served group versions in discovery order.
func Versions() []schema.GroupVersion { return all().versions }

type kinds struct {
	stored, requestOnly []kind.Resource
	versions            []schema.GroupVersion
}

var all = sync.OnceValue(func() kinds {
	var lists []metav1.APIResourceList
	if err := json.Unmarshal(recorded, &lists); err != nil {
		panic("builtin: discovery.json: " + err.Error())
	}
	var k kinds
	for _, list := range lists {
		gv, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			panic("builtin: discovery.json: " + err.Error())
		}
		k.versions = append(k.versions, gv)
		for _, r := range list.APIResources {
			k.add(gv, r)
		}
	}
	return k
})

// scale holds the paths of the scale subresource, which are the same for all built-in kinds.
var scale = apiextensionsv1.CustomResourceSubresourceScale{
	SpecReplicasPath: ".spec.replicas", StatusReplicasPath: ".status.replicas", LabelSelectorPath: new(".spec.selector"),
}

// storageAliases maps a resource to another one that holds the same objects. The version that comes
// first in discovery.json is the storage version.
var storageAliases = map[schema.GroupResource]schema.GroupResource{
	{Group: "events.k8s.io", Resource: "events"}: {Resource: "events"},
}

func (k *kinds) add(gv schema.GroupVersion, r metav1.APIResource) {
	plural, below, isBelow := strings.Cut(r.Name, "/")
	gr := schema.GroupResource{Group: gv.Group, Resource: plural}
	if same, ok := storageAliases[gr]; ok {
		gr = same
	}
	in := &k.stored
	if _, ok := table[gr]; !ok {
		in = &k.requestOnly
	}
	i := slices.IndexFunc(*in, func(o kind.Resource) bool { return o.Group == gr.Group && o.Plural == plural })
	switch {
	case i < 0:
		*in = append(*in, newResource(gv, r))
	case (*in)[i].Group != gv.Group || (*in)[i].Version != gv.Version:
		if !isBelow {
			(*in)[i].Views = append((*in)[i].Views, versioned.NewView((*in)[i].GVK(), gv.WithKind(r.Kind)))
		}
	case below == "status":
		(*in)[i].Status = true
	default:
		if below == "scale" {
			(*in)[i].Scale = &scale
		}
		body := schema.GroupVersionKind{Group: r.Group, Version: r.Version, Kind: r.Kind}
		(*in)[i].Subresources = append((*in)[i].Subresources, kind.Subresource{Name: below, Body: body, Verbs: r.Verbs})
	}
}

func newResource(gv schema.GroupVersion, r metav1.APIResource) kind.Resource {
	gvk := gv.WithKind(r.Kind)
	res := kind.Resource{
		Group: gv.Group, Version: gv.Version, Plural: r.Name, Singular: r.SingularName, Kind: r.Kind,
		ShortNames: r.ShortNames, Categories: r.Categories, Namespaced: r.Namespaced, Verbs: r.Verbs,
	}
	res.New = func() runtime.Object { return New(gvk) }
	rules, ok := table[schema.GroupResource{Group: gv.Group, Resource: r.Name}]
	if !ok {
		return res
	}
	res.Table = printer{Group: gv.Group, Resource: r.Name}
	res.ReturnsDeleted = rules.returnsDeleted
	res.Field = func(label string) (kind.Field, error) { return field(gvk, label) }
	res.Rules = kind.NewRules(gv.WithResource(r.Name), func() *kind.Code {
		return &kind.Code{Codec: versioned.BuiltinCodec(gvk), Strategy: rules.main, Below: rules.subresources, Allocate: rules.allocate, Types: typesOf(gv.Group)}
	})
	return res
}

// fields lists the field selectors whose path differs from their name, or whose value for a missing
// field is not "".
var fields = map[string]kind.Field{
	"source":             {Path: "source.component"},
	"spec.hostNetwork":   {Path: "spec.hostNetwork", Zero: "false"},
	"spec.unschedulable": {Path: "spec.unschedulable", Zero: "false"},
	"status.replicas":    {Path: "status.replicas", Zero: "0"},
	"status.successful":  {Path: "status.succeeded", Zero: "0"},
}

func field(gvk schema.GroupVersionKind, label string) (kind.Field, error) {
	label, _, err := Scheme.ConvertFieldLabel(gvk, label, "")
	if f, ok := fields[label]; ok {
		return f, err
	}
	return kind.Field{Path: label}, err
}
