package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// A KindVersion is one version of a kind, with the values that the server derives from its Resource.
type KindVersion struct {
	kind.Resource

	Index         int // index into the server's stores
	APIVersion    string
	ItemPrefix    []byte // the start of an object's JSON that list items omit
	GroupKind     schema.GroupKind
	GroupResource schema.GroupResource
	RefKind       string // the kind's name in an engine.Ref
	// IsCustom is set for a kind that a CRD defines. The real server applies its generic custom
	// resource strategy to those.
	IsCustom bool
	// HasProtobuf is set for the built-in kinds, whose Go types have a protobuf encoding.
	HasProtobuf bool
	// Graceful is set if deletion has a grace period, which only Pod has.
	Graceful bool
	Managers *ownership.Managers
}

// NewKindVersion prepares a kind whose objects are in the store with the given index.
func NewKindVersion(r kind.Resource, index int) *KindVersion {
	gvk := r.GVK()
	res := &KindVersion{
		Resource:      r,
		Index:         index,
		APIVersion:    gvk.GroupVersion().String(),
		GroupKind:     gvk.GroupKind(),
		GroupResource: schema.GroupResource{Group: r.Group, Resource: r.Plural},
		RefKind:       cmp.Or(r.Key, r.Kind),
		IsCustom:      !builtin.Scheme.IsGroupRegistered(r.Group),
		HasProtobuf:   r.New != nil && builtin.Scheme.Recognizes(gvk),
		Graceful:      gvk.GroupKind() == builtin.PodKind,
	}
	res.ItemPrefix = fmt.Appendf(nil, `{"apiVersion":%q,"kind":%q,`, res.APIVersion, r.Kind)
	if r.Table == nil {
		res.Table = rest.NewDefaultTableConvertor(res.GroupResource)
	}
	switch {
	case r.Rules != nil:
	case r.Internal:
		res.Rules = kind.NewRules(schema.GroupVersionResource{}, func() *kind.Code { return &kind.Code{} })
	default:
		res.Rules = crd.RulesOf(&r)
	}
	res.Managers = ownership.New(&res.Resource, res.IsCustom, res.versionConverter())
	if res.IsCustom && r.New != nil {
		jsonmap.RegisterType(r.New(), gvk)
	}
	return res
}

// DeletesMany reports whether the kind supports deletecollection.
func (r *KindVersion) DeletesMany() bool {
	return r.Verbs == nil || slices.Contains(r.Verbs, "deletecollection")
}

// NotFound is the 404 for a missing object.
func (r *KindVersion) NotFound(name string) error {
	return apierrors.NewNotFound(r.GroupResource, name)
}

// Conflict is the 409 for a write of an object.
func (r *KindVersion) Conflict(name, format string, args ...any) error {
	return apierrors.NewConflict(r.GroupResource, name, fmt.Errorf(format, args...))
}

// NoSuchSubresource is the 404 for a subresource that the kind lacks. For a custom resource,
// kube-apiserver reports the object as not found.
func (r *KindVersion) NoSuchSubresource(name string) error {
	if r.IsCustom {
		return r.NotFound(name)
	}
	return apireply.NoSuchPath()
}

// RequestSubresources are the served subresources that are not a part of the stored object.
var RequestSubresources = []string{"attach", "binding", "eviction", "exec", "log", "portforward", "proxy", "scale", "token"}

// HasSubresource reports whether the subresource is served.
func (r *KindVersion) HasSubresource(name string) bool {
	return name == "" || slices.Contains(RequestSubresources, name) &&
		slices.ContainsFunc(r.Subresources, func(s kind.Subresource) bool { return s.Name == name }) ||
		r.Rules.Code().Below[name] != nil
}

// CopyForWrite copies the parts of content that a write modifies: the top-level map and the
// metadata. It fills in a missing apiVersion and kind, rejects content of another kind, and drops
// the namespace of a cluster-scoped object.
func (r *KindVersion) CopyForWrite(content map[string]any) (object, meta map[string]any, err error) {
	if v := jsonmap.Text(content, "apiVersion"); v != "" && v != r.APIVersion {
		return nil, nil, apireply.BadRequest("the API version in the data (%s) does not match the expected API version (%s)", v, r.APIVersion)
	}
	if k := jsonmap.Text(content, "kind"); k != "" && k != r.Kind && r.IsCustom {
		return nil, nil, apierrors.NewInvalid(r.GroupKind, jsonmap.Text(jsonmap.Child(content, "metadata"), "name"), field.ErrorList{
			field.Invalid(field.NewPath("kind"), k, "must be "+r.Kind)})
	}
	if k := jsonmap.Text(content, "kind"); k != "" && k != r.Kind {
		return nil, nil, apireply.BadRequest("%s in version %q cannot be handled as a %s: the data is of kind %s", k, r.Version, r.Kind, k)
	}
	given, ok := content["metadata"].(map[string]any)
	if !ok && content["metadata"] != nil {
		return nil, nil, apireply.BadRequest("metadata of a %s: want an object, found %T", r.Kind, content["metadata"])
	}
	object = make(map[string]any, len(content)+3)
	maps.Copy(object, content)
	meta = make(map[string]any, len(given)+5)
	maps.Copy(meta, given)
	object["apiVersion"], object["kind"], object["metadata"] = r.APIVersion, r.Kind, meta
	if r.Internal && strings.Contains(jsonmap.Text(meta, "name"), "/") {
		return nil, nil, apierrors.NewInvalid(r.GroupKind, jsonmap.Text(meta, "name"), field.ErrorList{
			field.Invalid(field.NewPath("metadata", "name"), jsonmap.Text(meta, "name"), "may not contain '/'")})
	}
	if !r.Namespaced {
		delete(meta, "namespace")
	} else if jsonmap.Text(meta, "namespace") == "" {
		return nil, nil, apireply.BadRequest("%s %q: metadata.namespace is missing; the kind is namespaced", r.Kind, jsonmap.Text(meta, "name"))
	}
	return object, meta, nil
}
