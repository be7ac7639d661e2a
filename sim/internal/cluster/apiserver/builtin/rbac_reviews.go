package builtin

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/registry/authorization/localsubjectaccessreview"
	"k8s.io/kubernetes/pkg/registry/authorization/selfsubjectaccessreview"
	"k8s.io/kubernetes/pkg/registry/authorization/selfsubjectrulesreview"
	"k8s.io/kubernetes/pkg/registry/authorization/subjectaccessreview"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/versioned"
)

// Review answers an access or rules review of the group authorization.k8s.io with kube-apiserver's
// code, and returns its status. ctx must have the request's user, namespace and RequestInfo.
func (r *Roles) Review(ctx context.Context, by authorizer.UnconditionalAuthorizer, kind string, content map[string]any) (status map[string]any, _ error) {
	var storage rest.Creater //nolint:misspell // Kubernetes' spelling
	switch kind {
	case "SubjectAccessReview":
		storage = subjectaccessreview.NewREST(by, Scheme)
	case "LocalSubjectAccessReview":
		storage = localsubjectaccessreview.NewREST(by, Scheme)
	case "SelfSubjectAccessReview":
		storage = selfsubjectaccessreview.NewREST(by, Scheme)
	default:
		storage = selfsubjectrulesreview.NewREST(r.rbac)
	}
	c := versioned.BuiltinCodec(authorizationv1.SchemeGroupVersion.WithKind(kind))
	review, err := c.Decode(content)
	if err != nil {
		return nil, err
	}
	if review, err = storage.Create(ctx, review, nil, nil); err != nil {
		return nil, err
	}
	answered, err := c.Encode(review)
	status, _ = answered["status"].(map[string]any)
	return status, err
}
