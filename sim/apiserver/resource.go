package apiserver

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// A Resource is one kind of object that the server stores. Keys are unique within
// a server.
type Resource = kind.Resource

// resource is a Resource with all that follows from it, computed once.
type resource struct {
	Resource

	index      int // the slot of its store in every server
	apiVersion string
	itemPrefix []byte // of the JSON of an object: what an item of a list leaves out
	gk         schema.GroupKind
	gr         schema.GroupResource
	key        string // of references
	// custom says that a CustomResourceDefinition defines the kind: the real
	// server then treats it by its generic rules for custom resources.
	custom bool
	// graceful: deletion gives the owner time to end (Pod).
	graceful bool
	managers *fieldManagers
}

// Builtin gives the kinds that every cluster has.
func Builtin() []Resource { return builtin.Resources() }

var podKind = schema.GroupKind{Kind: "Pod"}

func newResource(r Resource, index int) *resource {
	gvk := r.GVK()
	res := &resource{
		Resource:   r,
		index:      index,
		apiVersion: gvk.GroupVersion().String(),
		gk:         gvk.GroupKind(),
		gr:         schema.GroupResource{Group: r.Group, Resource: r.Plural},
		key:        cmp.Or(r.Key, r.Kind),
		custom:     !builtin.Scheme.IsGroupRegistered(r.Group),
		graceful:   gvk.GroupKind() == podKind,
	}
	res.itemPrefix = fmt.Appendf(nil, `{"apiVersion":%q,"kind":%q,`, res.apiVersion, r.Kind)
	if r.Table == nil {
		res.Table = rest.NewDefaultTableConvertor(res.gr)
	}
	switch {
	case r.Rules != nil:
	case r.Internal:
		res.Rules = kind.NewRules(schema.GroupVersionResource{}, func() *kind.Code { return &kind.Code{} })
	default:
		res.Rules = crd.RulesOf(&r)
	}
	res.managers = &fieldManagers{res: res}
	if res.custom && r.New != nil {
		customTypes.Store(reflect.TypeOf(r.New()), gvk)
	}
	return res
}

// deletesMany says that several objects of the kind can be deleted with one request.
func (r *resource) deletesMany() bool {
	return r.Verbs == nil || slices.Contains(r.Verbs, "deletecollection")
}
