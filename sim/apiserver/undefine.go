package apiserver

import (
	"errors"
	"maps"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A deleted definition stays, and its kind is served, until the last object is gone:
// controllers have to get at their finalizers. See pkg/controller/finalizer of
// apiextensions-apiserver.

func isCleanup(finalizer any) bool {
	return finalizer == apiextensionsv1.CustomResourceCleanupFinalizer
}

// terminate is the first deletion of a definition.
func (s *Server) terminateCRD(o *Object, dryRun bool) *Object {
	meta := with(o.meta(), "deletionTimestamp", s.now())
	if held, _ := meta["finalizers"].([]any); !slices.ContainsFunc(held, isCleanup) {
		meta["finalizers"] = append(slices.Clip(held), apiextensionsv1.CustomResourceCleanupFinalizer)
	}
	content := s.withTerminatingCondition(with(o.content, "metadata", meta), "True", "InstanceDeletionPending",
		"CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon")
	if dryRun {
		return newObject(o.res, content, o.version)
	}
	o = s.write(o.res, o, content)
	busy := s.write(o.res, o, s.withTerminatingCondition(o.content, "True", "InstanceDeletionInProgress", "CustomResource deletion is in progress"))
	res := s.resourceOfCRD(o)
	if res == nil || len(s.store(res).objects) == 0 {
		s.finishCRDCleanup(busy)
		return o
	}
	for _, listed := range slices.Clone(s.store(res).objects) {
		if object := s.store(res).get(listed.key); object != nil {
			_, _, _ = s.executeDeletion(object, metav1.DeleteOptions{}) // only options can be wrong: admission is not asked
		}
	}
	return o
}

// terminating is new content of a definition, which says how far its deletion is.
func (s *Server) withTerminatingCondition(content map[string]any, status, reason, message string) map[string]any {
	next := with(content, "status", s.withCRDCondition(child(content, "status"), crdCondition{"Terminating", status, reason, message}))
	next["metadata"] = maps.Clone(child(content, "metadata"))
	return next
}

// deletedDefinition is that of a kind while it is being deleted, or nil.
func (s *Server) terminatingCRD(res *resource) *Object {
	definitions := s.catalog.byKind[crdKind.Kind]
	if res.Definition == nil || definitions == nil {
		return nil
	}
	if o := s.stores[definitions.index].get(res.gr.String()); o != nil && o.meta()["deletionTimestamp"] != nil {
		return o
	}
	return nil
}

// checkHome refuses a new object whose kind or namespace takes none.
func (s *Server) checkCreatable(res *resource, name, namespace string) error {
	if s.terminatingCRD(res) != nil {
		return apierrors.NewForbidden(res.gr, name, errors.New("create not allowed while custom resource definition is terminating"))
	}
	return s.checkNamespace(res, name, namespace)
}

// erased lets a kind go with its definition, and a deleted definition with its last object.
func (s *Server) afterRemove(last *Object) {
	if last.res.gk == crdKind {
		s.unserveCRD(last)
	} else if o := s.terminatingCRD(s.catalog.resources[last.res.index]); o != nil && len(s.store(last.res).objects) == 0 {
		s.finishCRDCleanup(o)
	}
}

// cleanedUp takes the server's own finalizer off a definition.
func (s *Server) finishCRDCleanup(o *Object) {
	held, _ := o.meta()["finalizers"].([]any)
	if held = slices.DeleteFunc(slices.Clone(held), isCleanup); len(held) == 0 {
		s.remove(o)
		return
	}
	content := s.withTerminatingCondition(o.content, "False", "InstanceDeletionCompleted", "removed all instances")
	child(content, "metadata")["finalizers"] = held
	s.write(o.res, o, content)
}

// undefine serves a kind no more, and gives its names to who waits for them.
func (s *Server) unserveCRD(o *Object) {
	res := s.resourceOfCRD(o)
	if res == nil {
		return
	}
	r := s.catalog.given[res.index]
	r.Verbs = metav1.Verbs{} // its place stays: others are counted by theirs
	s.serveKind(r)
	for _, other := range slices.Clone(s.store(o.res).objects) {
		if s.resourceOfCRD(other) == nil {
			_ = s.serveCRD(other) // who wrote it was told what is wrong with it
		}
	}
}
