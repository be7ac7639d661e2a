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

// A Resource is one kind of object that the server stores. Its Key must be unique within a server.
type Resource = kind.Resource

// resource is a Resource with precomputed derived values.
type resource struct {
	Resource

	index      int // index into Server.stores
	apiVersion string
	itemPrefix []byte // the start of an object's JSON that list items omit
	gk         schema.GroupKind
	gr         schema.GroupResource
	key        string // the kind's name in an engine.Ref
	// custom is set for a kind that a CRD defines. The real server applies its generic custom
	// resource strategy to those.
	custom bool
	// hasProtobuf is set for the built-in kinds, whose Go types have a protobuf encoding.
	hasProtobuf bool
	// graceful is set if deletion has a grace period, which only Pod has.
	graceful bool
	managers *fieldManagers
}

// Builtin returns the kinds that every cluster has.
func Builtin() []Resource { return builtin.Resources() }

var podKind = schema.GroupKind{Kind: "Pod"}

func newResource(r Resource, index int) *resource {
	gvk := r.GVK()
	res := &resource{
		Resource:    r,
		index:       index,
		apiVersion:  gvk.GroupVersion().String(),
		gk:          gvk.GroupKind(),
		gr:          schema.GroupResource{Group: r.Group, Resource: r.Plural},
		key:         cmp.Or(r.Key, r.Kind),
		custom:      !builtin.Scheme.IsGroupRegistered(r.Group),
		hasProtobuf: r.New != nil && builtin.Scheme.Recognizes(gvk),
		graceful:    gvk.GroupKind() == podKind,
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

// deletesMany reports whether the kind supports deletecollection.
func (r *resource) deletesMany() bool {
	return r.Verbs == nil || slices.Contains(r.Verbs, "deletecollection")
}
