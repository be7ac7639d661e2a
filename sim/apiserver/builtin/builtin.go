// Package builtin has the kinds of a kube-apiserver without extensions, with its own
// code for what it does with them. It is the one place that knows the Go packages of
// k8s.io/kubernetes, which promise nothing from release to release: what each kind is
// called is data, recorded from a real server by hack/discovery.sh, and what is done
// with it is one line of a table.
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

// strategies are the rules of one kind.
type strategies struct {
	main           rest.RESTCreateUpdateStrategy
	subresources   subresources
	returnsDeleted bool // DELETE answers with the object
	allocate       func(ctx context.Context, object, old runtime.Object, taken []string) error
}

type subresources = map[string]rest.RESTUpdateStrategy

// Scheme knows all kinds: those that a kube-apiserver delegates to its extension and
// aggregation servers too. Their rules allow privileged containers, as each installer of
// clusters has it: agents on nodes need them.
var Scheme = func() *runtime.Scheme {
	capabilities.Setup(true, 0)
	apiextensions.Install(legacyscheme.Scheme)
	apiregistration.Install(legacyscheme.Scheme)
	return legacyscheme.Scheme
}()

// What strategies ask of a server beside the objects.

var anyKind = resolver.ResourceResolverFunc(func(gvk schema.GroupVersionKind) (schema.GroupVersionResource, error) {
	return gvk.GroupVersion().WithResource(gvk.Kind), nil
})

// Allow lets everybody do everything.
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
