package controllers

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/controller/statefulset"
)

func TestRevisionsApplyAsWithTheControllersOwnCodec(t *testing.T) {
	set := &apps.StatefulSet{
		ObjectMeta: metav1.ObjectMeta{Name: "db", Labels: map[string]string{"a": "<b>"}},
		Spec: apps.StatefulSetSpec{
			Replicas: new(int32(3)), VolumeClaimTemplates: []core.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data"}}},
			Template: core.PodTemplateSpec{Spec: core.PodSpec{Containers: []core.Container{{Name: "new"}}}},
		},
		Status: apps.StatefulSetStatus{Replicas: 2},
	}
	revision := &apps.ControllerRevision{Data: runtime.RawExtension{Raw: []byte(`{"spec":{"template":{"$patch":"replace","spec":{"containers":[{"name":"old"}]}}}}`)}}
	ours := revisionCodec.(specCodec)
	if ours.Codec == nil {
		t.Fatal("the StatefulSet controller has no variable patchCodec any more")
	}
	got, err := statefulset.ApplyRevision(set, revision)
	if err != nil {
		t.Fatal(err)
	}
	revisionCodec = ours.Codec
	defer func() { revisionCodec = ours }()
	want, err := statefulset.ApplyRevision(set, revision)
	if diff := cmp.Diff(want, got); diff != "" || err != nil || got.Spec.Template.Spec.Containers[0].Name != "old" {
		t.Errorf("the old revision (-own codec +specCodec), error %v:\n%s", err, diff)
	}
}
