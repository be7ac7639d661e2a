package auth

import (
	"context"
	"errors"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apipath"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An Access is the authorization of one request. The checks of a nil access allow everything.
type Access struct {
	gate   *Authority
	user   user.Info
	to     RequestTarget
	info   *request.RequestInfo // the parsed request; unlike to.Info, it takes the URL query into account
	exempt bool

	lastDenied *accessKey
	Denial     *engine.Denial // set if the request fails for lack of a permission
}

// Authorize implements authorizer.UnconditionalAuthorizer for the request's own user. It caches and
// records its decisions.
func (a *Access) Authorize(ctx context.Context, attributes authorizer.Attributes) (decision authorizer.Decision, reason string, err error) {
	if a.gate.Flags() != nil { // users of one name may differ in their groups, which an accessKey lacks
		return a.gate.currentRoles().Authorize(ctx, attributes)
	}
	e, roles, key := a.gate.rbac, a.gate.currentRoles(), keyOf(attributes)
	if e.allowed[key] {
		return authorizer.DecisionAllow, "", nil
	}
	if decision = authorizer.DecisionAllow; !slices.Contains(e.Allowed, key.Permission) {
		decision, reason, err = roles.Authorize(ctx, attributes)
	}
	allowed := decision == authorizer.DecisionAllow
	if e.allowed[key], e.used[key] = allowed, allowed || e.used[key]; !allowed {
		a.lastDenied = new(key)
	}
	return decision, reason, err
}

func (a *Access) context() context.Context {
	return request.WithRequestInfo(request.WithUser(request.WithNamespace(context.Background(), a.to.Namespace), a.user), a.info)
}

// CheckRequest authorizes the request by its method and path.
func (a *Access) CheckRequest() error {
	if a == nil {
		return nil
	}
	if _, err := a.checkVerb(a.info.Verb); err != nil {
		return a.deny(err)
	}
	if sub := a.to.Subresource; a.info.Verb == "get" && a.to.Res != nil && a.to.Res.GroupKind == builtin.PodKind && apipath.ConnectSubresources[sub] && sub != "proxy" {
		// A WebSocket connection starts with a GET, but needs the same verb as the POST of SPDY.
		if reason, err := a.checkVerb("create"); err != nil {
			return a.deny(apierrors.NewForbidden(a.to.Resource().GroupResource(), a.info.Name, errors.New(reason)))
		}
	}
	return nil
}

// checkVerb returns the authorizer's reason and the 403, if the user lacks a verb on the request's target.
func (a *Access) checkVerb(verb string) (reason string, _ error) {
	i := a.info
	attributes := &authorizer.AttributesRecord{
		User: a.user, Verb: verb, ResourceRequest: i.IsResourceRequest, Path: i.Path,
		APIGroup: i.APIGroup, APIVersion: i.APIVersion, Resource: i.Resource, Subresource: i.Subresource, Namespace: i.Namespace, Name: i.Name,
	}
	decision, reason, _ := a.Authorize(context.Background(), attributes) // the RBAC authorizer returns no errors
	if decision == authorizer.DecisionAllow {
		return "", nil
	}
	return reason, responsewriters.ForbiddenStatusError(attributes, reason)
}

// CheckWrite authorizes the content of a write. old is nil if the write creates the object.
func (a *Access) CheckWrite(res *catalog.KindVersion, content map[string]any, old *objectstore.Object) error {
	if a == nil {
		return nil
	}
	if res.Group == rbacv1.GroupName {
		if err := a.checkEscalation(res, content, old); err != nil {
			return a.deny(err)
		}
	}
	if old == nil && a.info.Verb != "create" { // an apply or a PUT creates the object
		if _, err := a.checkVerb("create"); err != nil {
			return a.deny(err)
		}
	}
	if !a.gate.rbac.OwnerReferences {
		return nil
	}
	operation, ref := admission.Create, objectstore.RefOf(res, jsonmap.Child(content, "metadata"))
	if old != nil {
		operation = admission.Update
	}
	write := admission.NewAttributesRecord(objectstore.AsObject(content), objectstore.AsObject(old.ContentOrNil()), res.GVK(), ref.Namespace, ref.Name,
		a.to.Resource(), a.info.Subresource, operation, nil, false, a.user)
	return a.deny(builtin.CheckOwnerReferences(a.context(), a, ownerMapper{catalog: a.gate.Catalog()}, write))
}

// ChecksContent reports whether CheckWrite has anything to check in an update of a kind.
func (a *Access) ChecksContent(res *catalog.KindVersion) bool {
	return a != nil && (res.Group == rbacv1.GroupName || a.gate.rbac.OwnerReferences)
}

func (a *Access) checkEscalation(res *catalog.KindVersion, content map[string]any, old *objectstore.Object) error {
	codec, roles := res.Rules.Code().Codec, a.gate.currentRoles()
	var before runtime.Object
	object, err := codec.Decode(content)
	if err == nil && old != nil {
		before, err = codec.Decode(old.Content())
	}
	if err == nil {
		err = roles.CheckEscalation(a.context(), a, object, before)
	}
	if err != nil || a.gate.Flags() != nil {
		return err
	}
	typed, err := kind.Typed(content, res.New)
	for _, delegated := range roles.Delegated(a.user, a.to.Namespace, typed) {
		a.gate.rbac.used[keyOf(delegated)] = true
	}
	return err
}

// deny returns err. If that is a 403, it records the last permission that the user lacked as the reason.
func (a *Access) deny(err error) error {
	if !apierrors.IsForbidden(err) || a.lastDenied == nil {
		return err
	}
	key, verb := a.lastDenied, a.info.Verb
	a.Denial = &engine.Denial{
		Permission: key.Permission, User: key.user, Namespace: key.namespace, Message: err.Error(),
		Harmless:  verb == "get" || verb == "list" || a.to.Options.Has("dryRun") || a.to.Res == nil,
		GrantedIn: a.gate.currentRoles().GrantedIn(key.attributes()), Causes: a.gate.BindingProblems(key.user),
	}
	if a.to.Res != nil && !a.to.Res.Namespaced && a.to.Resource().Resource == key.attributes().Resource && key.namespace == "" {
		a.Denial.GrantedIn = nil // a RoleBinding has no effect on a cluster-scoped resource
	}
	return err
}

// An ownerMapper is a meta.RESTMapper with the one method that the owner reference plugin calls.
type ownerMapper struct {
	meta.RESTMapper
	catalog *catalog.KindCatalog
}

// RESTMappings implements meta.RESTMapper.
func (m ownerMapper) RESTMappings(gk schema.GroupKind, versions ...string) ([]*meta.RESTMapping, error) {
	for _, e := range m.catalog.Served {
		if gvk := e.Shown.GVK(); gvk.GroupKind() == gk && slices.Contains(versions, gvk.Version) {
			mapping := &meta.RESTMapping{Resource: e.GroupVersion().WithResource(e.Res.Plural), GroupVersionKind: gvk, Scope: meta.RESTScopeRoot}
			if e.Res.Namespaced {
				mapping.Scope = meta.RESTScopeNamespace
			}
			return []*meta.RESTMapping{mapping}, nil
		}
	}
	return nil, &meta.NoKindMatchError{GroupKind: gk, SearchedVersions: versions}
}
