package builtin

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/apis/rbac"
	clusterrolepolicy "k8s.io/kubernetes/pkg/registry/rbac/clusterrole/policybased"
	clusterrolebindingpolicy "k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding/policybased"
	rolepolicy "k8s.io/kubernetes/pkg/registry/rbac/role/policybased"
	rolebindingpolicy "k8s.io/kubernetes/pkg/registry/rbac/rolebinding/policybased"
	"k8s.io/kubernetes/plugin/pkg/admission/gc"
)

// CheckEscalation runs kube-apiserver's check that the writer of a role or binding holds the
// permissions that it grants, or the verb escalate or bind. The objects are in the form of
// Codec.Decode, and old is nil for a create. ctx must have the request's user, namespace and
// RequestInfo.
func (r *Roles) CheckEscalation(ctx context.Context, by authorizer.UnconditionalAuthorizer, object, old runtime.Object) (err error) {
	var storage rest.CreaterUpdater
	switch next := (discardStorage{old: old}); object.(type) {
	case *rbac.Role:
		storage = rolepolicy.NewStorage(next, by, r.resolver())
	case *rbac.ClusterRole:
		storage = clusterrolepolicy.NewStorage(next, by, r.resolver())
	case *rbac.RoleBinding:
		storage = rolebindingpolicy.NewStorage(next, by, r.resolver())
	case *rbac.ClusterRoleBinding:
		storage = clusterrolebindingpolicy.NewStorage(next, by, r.resolver())
	default:
		return nil
	}
	if old == nil {
		_, err = storage.Create(ctx, object, nil, nil)
	} else {
		_, _, err = storage.Update(ctx, "", rest.DefaultUpdatedObjectInfo(object), nil, nil, false, nil)
	}
	return err
}

// Delegated returns the permissions that a role or binding, in its rbac/v1 form, grants. The user
// who writes the object needs those permissions to pass CheckEscalation.
func (r *Roles) Delegated(by user.Info, namespace string, object runtime.Object) (all []authorizer.AttributesRecord) {
	var rules []rbacv1.PolicyRule
	switch o := object.(type) {
	case *rbacv1.Role:
		rules = o.Rules
	case *rbacv1.ClusterRole:
		rules = o.Rules
	case *rbacv1.RoleBinding:
		rules, _ = r.resolver().GetRoleReferenceRules(context.Background(), o.RoleRef, namespace) // a missing role grants nothing
	case *rbacv1.ClusterRoleBinding:
		rules, _ = r.resolver().GetRoleReferenceRules(context.Background(), o.RoleRef, "") // a missing role grants nothing
	}
	for _, rule := range breakDown(rules) {
		all = append(all, requestOf(rule, by, namespace))
	}
	return all
}

// A discardStorage accepts every write and stores nothing.
type discardStorage struct {
	rest.StandardStorage
	old runtime.Object
}

func (discardStorage) Create(_ context.Context, object runtime.Object, _ rest.ValidateObjectFunc, _ *metav1.CreateOptions) (runtime.Object, error) {
	return object, nil
}

func (s discardStorage) Update(ctx context.Context, _ string, info rest.UpdatedObjectInfo, _ rest.ValidateObjectFunc, _ rest.ValidateObjectUpdateFunc, _ bool, _ *metav1.UpdateOptions) (runtime.Object, bool, error) {
	object, err := info.UpdatedObject(ctx, s.old)
	return object, false, err
}

// CheckOwnerReferences runs the admission plugin OwnerReferencesPermissionEnforcement on a write.
func CheckOwnerReferences(ctx context.Context, by authorizer.UnconditionalAuthorizer, mapper meta.RESTMapper, write admission.Attributes) error {
	plugin, err := plugins().InitPlugin(gc.PluginName, nil, ownerPluginInputs{by, mapper})
	if err != nil {
		return err
	}
	return admission.NewChainHandler(plugin).Validate(ctx, write, nil)
}

type ownerPluginInputs struct {
	authorizer authorizer.UnconditionalAuthorizer
	mapper     meta.RESTMapper
}

// Initialize implements admission.PluginInitializer.
func (in ownerPluginInputs) Initialize(plugin admission.Interface) {
	if wants, ok := plugin.(initializer.WantsUnconditionalAuthorizer); ok {
		wants.SetUnconditionalAuthorizer(in.authorizer)
	}
	if wants, ok := plugin.(initializer.WantsRESTMapper); ok {
		wants.SetRESTMapper(in.mapper)
	}
}
