package apiserver

import (
	"errors"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	storagelisters "k8s.io/client-go/listers/storage/v1"
	storage "k8s.io/component-helpers/storage/volume"
	volumeutil "k8s.io/kubernetes/pkg/volume/util"

	"github.com/vmreplay/vmreplay/sim/engine"
)

var claimKind = schema.GroupKind{Kind: "PersistentVolumeClaim"}

// classify is the admission plug-in DefaultStorageClass: a new claim that says nothing of a class
// gets the default one.
func (s *Server) classify(res *resource, object map[string]any) {
	spec := child(object, "spec")
	if res.gk != claimKind || spec == nil || spec["storageClassName"] != nil ||
		child(child(object, "metadata"), "annotations")[corev1.BetaStorageClassAnnotation] != nil {
		return
	}
	if class, err := volumeutil.GetDefaultClass(classes{s: s}); err == nil && class != nil {
		object["spec"] = with(spec, "storageClassName", class.Name)
	}
}

// checkGrowth is the admission plug-in PersistentVolumeClaimResize: a claim may ask for more only
// if its class can give that.
func (s *Server) checkGrowth(next, old *Object) error {
	if old.res.gk != claimKind || equal(next.content["spec"], old.content["spec"]) {
		return nil
	}
	is, was := As[corev1.PersistentVolumeClaim](next), As[corev1.PersistentVolumeClaim](old)
	if is.Spec.Resources.Requests.Storage().Cmp(*was.Spec.Resources.Requests.Storage()) <= 0 {
		return nil
	}
	class, err := s.Get(engine.Ref{Kind: "StorageClass", Name: storage.GetPersistentVolumeClaimClass(was)})
	if err == nil && class.content["allowVolumeExpansion"] == true {
		return nil
	}
	return apierrors.NewForbidden(old.res.gr, old.ref.Name,
		errors.New("only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize"))
}

// classes are those of the store, as an informer lists them.
type classes struct {
	storagelisters.StorageClassLister
	s *Server
}

func (c classes) List(labels.Selector) (all []*storagev1.StorageClass, err error) {
	for _, o := range c.s.List("StorageClass", "") {
		all = append(all, As[storagev1.StorageClass](o))
	}
	return all, nil
}
