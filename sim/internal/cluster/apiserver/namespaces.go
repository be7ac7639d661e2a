package apiserver

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// checkNamespace implements the NamespaceLifecycle admission plugin: it rejects a create in a
// namespace that is missing or terminating. Internal kinds are exempt.
func (s *Server) checkNamespace(res *catalog.KindVersion, name, namespace string) error {
	namespaces := s.catalog.ByKind["Namespace"]
	if !s.cluster || namespaces == nil || namespace == "" || res.Internal || s.bare.Disabled("NamespaceLifecycle") {
		return nil
	}
	o := s.store(namespaces).Get(namespace)
	if o == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: namespaces.Plural}, namespace)
	}
	if o.Meta()["deletionTimestamp"] == nil {
		return nil
	}
	err := apierrors.NewForbidden(res.GroupResource, name, fmt.Errorf("unable to create new content in namespace %s because it is being terminated", namespace))
	err.ErrStatus.Details.Causes = append(err.ErrStatus.Details.Causes, metav1.StatusCause{
		Type: corev1.NamespaceTerminatingCause, Message: fmt.Sprintf("namespace %s is being terminated", namespace), Field: "metadata.namespace"})
	return err
}

// checkNamespaceDeletable rejects the deletion of system namespaces.
func (s *Server) checkNamespaceDeletable(o *Object) error {
	if o.Resource().GroupKind != builtin.NamespaceKind || s.bare.Disabled("NamespaceLifecycle") {
		return nil
	}
	deletion := admission.NewAttributesRecord(nil, nil, o.Resource().GVK(), "", o.Ref().Name, o.Resource().GroupResource.WithVersion(o.Resource().Version), "", admission.Delete, nil, false, nil)
	return builtin.Admit(context.Background(), []string{"NamespaceLifecycle"}, nil, deletion, true)
}

// ensureNamespace creates the namespace of a scenario's object if it is missing.
func (s *Server) ensureNamespace(namespace string) {
	namespaces := s.catalog.ByKind["Namespace"]
	if !s.cluster || namespaces == nil || namespace == "" || s.store(namespaces).Get(namespace) != nil {
		return
	}
	content := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": namespace}}
	_, _ = s.create(namespaces, content, params.WriteOptions{Manager: "vmreplay"}) // an invalid namespace name is reported when the object is validated
}

// Inside returns the objects of all kinds in a namespace.
func (s *Server) Inside(namespace string) (all []engine.Ref) {
	for _, res := range s.catalog.Resources {
		if res.Namespaced && !res.Internal && !res.Unserved {
			for _, o := range objectstore.Within(s.store(res).Objects, namespace) {
				all = append(all, o.Ref())
			}
		}
	}
	return all
}
