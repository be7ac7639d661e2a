package apiserver

import (
	"errors"
	"maps"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// A deleted CRD remains, and its kind is served, until the last custom resource is gone, so that
// controllers can remove their finalizers. See pkg/controller/finalizer in apiextensions-apiserver.

func isCleanup(finalizer any) bool {
	return finalizer == apiextensionsv1.CustomResourceCleanupFinalizer
}

// terminateCRD handles the first delete of a CRD: it marks the CRD and deletes its custom
// resources.
func (s *Server) terminateCRD(o *Object, dryRun bool) *Object {
	meta := jsonmap.With(o.Meta(), "deletionTimestamp", s.now())
	if held, _ := meta["finalizers"].([]any); !slices.ContainsFunc(held, isCleanup) {
		meta["finalizers"] = append(slices.Clip(held), apiextensionsv1.CustomResourceCleanupFinalizer)
	}
	content := s.withTerminatingCondition(jsonmap.With(o.Content(), "metadata", meta), "True", "InstanceDeletionPending",
		"CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon")
	if dryRun {
		return objectstore.NewObject(o.Resource(), content, o.Version())
	}
	o = s.write(o.Resource(), o, content)
	busy := s.write(o.Resource(), o, s.withTerminatingCondition(o.Content(), "True", "InstanceDeletionInProgress", "CustomResource deletion is in progress"))
	res := s.resourceOfCRD(o)
	if res == nil || len(s.store(res).Objects) == 0 {
		s.finishCRDCleanup(busy)
		return o
	}
	for _, listed := range slices.Clone(s.store(res).Objects) {
		if object := s.store(res).Get(listed.Key()); object != nil {
			_, _, _ = s.executeDeletion(object, metav1.DeleteOptions{}) // cannot fail: the options are valid and admission does not run
		}
	}
	return o
}

// withTerminatingCondition returns a copy of a CRD with its Terminating condition set.
func (s *Server) withTerminatingCondition(content map[string]any, status, reason, message string) map[string]any {
	next := jsonmap.With(content, "status", s.withCRDCondition(jsonmap.Child(content, "status"), crdCondition{"Terminating", status, reason, message}))
	next["metadata"] = maps.Clone(jsonmap.Child(content, "metadata"))
	return next
}

// terminatingCRD returns a kind's CRD if it is being deleted, otherwise nil.
func (s *Server) terminatingCRD(res *catalog.KindVersion) *Object {
	definitions := s.catalog.ByKind[builtin.CRDKind.Kind]
	if res.Definition == nil || definitions == nil {
		return nil
	}
	if o := s.stores[definitions.Index].Get(res.GroupResource.String()); o != nil && o.Meta()["deletionTimestamp"] != nil {
		return o
	}
	return nil
}

// checkCreatable rejects a create if the CRD serves no version or is terminating, or the namespace is
// missing or terminating.
func (s *Server) checkCreatable(res *catalog.KindVersion, name, namespace string) error {
	if res.Unserved { // only a direct Go call gets here
		return apireply.BadRequest("%s serves no version: set served in one of spec.versions", res.GroupResource)
	}
	if s.terminatingCRD(res) != nil {
		return apierrors.NewForbidden(res.GroupResource, name, errors.New("create not allowed while custom resource definition is terminating"))
	}
	return s.checkNamespace(res, name, namespace)
}

// afterRemove stops serving a kind when its CRD is removed, and finishes the deletion of a CRD when
// its last custom resource is removed.
func (s *Server) afterRemove(last *Object) {
	if last.Resource().GroupKind == builtin.CRDKind {
		s.unserveCRD(last)
	} else if o := s.terminatingCRD(s.catalog.Resources[last.Resource().Index]); o != nil && len(s.store(last.Resource()).Objects) == 0 {
		s.finishCRDCleanup(o)
	}
}

// finishCRDCleanup removes the server's cleanup finalizer from a CRD.
func (s *Server) finishCRDCleanup(o *Object) {
	held, _ := o.Meta()["finalizers"].([]any)
	if held = slices.DeleteFunc(slices.Clone(held), isCleanup); len(held) == 0 {
		s.remove(o)
		return
	}
	content := s.withTerminatingCondition(o.Content(), "False", "InstanceDeletionCompleted", "removed all instances")
	jsonmap.Child(content, "metadata")["finalizers"] = held
	s.write(o.Resource(), o, content)
}

// unserveCRD stops serving a kind and retries the CRDs whose names conflicted with it.
func (s *Server) unserveCRD(o *Object) {
	res := s.resourceOfCRD(o)
	if res == nil {
		return
	}
	r := s.catalog.Given[res.Index]
	r.Verbs = metav1.Verbs{} // disable the kind but keep its catalog entry, because stores are indexed by position
	s.serveKind(r)
	for _, other := range slices.Clone(s.store(o.Resource()).Objects) {
		if s.resourceOfCRD(other) == nil {
			_ = s.serveCRD(other) // any error was returned to the client that wrote the CRD
		}
	}
}
