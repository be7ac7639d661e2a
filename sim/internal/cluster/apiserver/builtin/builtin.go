// Package builtin provides the built-in kinds of kube-apiserver, with Kubernetes' own strategies for them. It isolates the
// API server's use of k8s.io/kubernetes, whose Go API can change in every release. The names of the kinds are data that
// hack/generate/discovery.sh records from a real server, and the strategies of each kind are one line of a table.
package builtin

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/install"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/rest"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	apiregistration "k8s.io/kube-aggregator/pkg/apis/apiregistration/install"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/resource"
	"k8s.io/kubernetes/pkg/capabilities"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/resolver"
)

// strategies holds the registry strategies of one kind.
type strategies struct {
	main           rest.RESTCreateUpdateStrategy
	subresources   subresources
	returnsDeleted bool // a DELETE request returns the object instead of a Status
	allocate       func(ctx context.Context, object, old runtime.Object, taken []string) error
}

type subresources = map[string]rest.RESTUpdateStrategy

// Scheme has all built-in kinds, including those of the extension and aggregation servers.
// Validation allows privileged containers, as every cluster installer configures, because node
// agents need them.
var Scheme = func() *runtime.Scheme {
	capabilities.Setup(true, 0)
	apiextensions.Install(legacyscheme.Scheme)
	apiregistration.Install(legacyscheme.Scheme)
	return legacyscheme.Scheme
}()

// anyKind resolves every kind to a resource, for strategies that need a resolver.

var anyKind = resolver.ResourceResolverFunc(func(gvk schema.GroupVersionKind) (schema.GroupVersionResource, error) {
	return gvk.GroupVersion().WithResource(gvk.Kind), nil
})

// Allow is an authorizer that allows every request.
type Allow struct{}

// Authorize implements authorizer.UnconditionalAuthorizer.
func (Allow) Authorize(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
	return authorizer.DecisionAllow, "", nil
}

type anyNamespace struct {
	corev1client.NamespaceInterface
}

func (anyNamespace) Get(_ context.Context, name string, _ metav1.GetOptions) (*corev1.Namespace, error) {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{resource.DRAAdminNamespaceLabelKey: "true"}}}, nil
}
