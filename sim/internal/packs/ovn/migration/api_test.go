package migration

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// api is the in-memory API server of a test.
type api struct {
	*apiserver.Server
	t *testing.T
}

// newAPI returns a server for the given resources. Nil means the built-in and KubeVirt resources.
func newAPI(t *testing.T, resources []apiserver.Resource) *api {
	if resources == nil {
		resources = append(apiserver.Builtin(), facts.Kinds()...)
	}
	return &api{apiserver.New(apiserver.Options{Clock: bubbleClock{time.Now()}, Resources: resources}), t}
}

// put creates an object or replaces it, status included.
func (a *api) put(obj runtime.Object) {
	a.t.Helper()
	obj = obj.DeepCopyObject()
	if pod, ok := obj.(*corev1.Pod); ok && len(pod.Spec.Containers) == 0 {
		pod.Spec.Containers = []corev1.Container{{Name: "compute", Image: "launcher"}}
	}
	a.Locked(func() {
		if _, err := a.Load(apiserver.ToContent(obj)); err != nil {
			a.t.Errorf("put %T: %v", obj, err)
		}
	})
}

// remove deletes an object without a grace period.
func (a *api) remove(obj runtime.Object) {
	a.t.Helper()
	m, kind := obj.(metav1.Object), obj.GetObjectKind().GroupVersionKind().Kind
	a.Locked(func() {
		ref := engine.Ref{Kind: kind, Namespace: m.GetNamespace(), Name: m.GetName()}
		if err := a.Delete(ref, metav1.DeleteOptions{GracePeriodSeconds: ptr.To[int64](0)}); err != nil {
			a.t.Errorf("delete %s: %v", ref, err)
		}
	})
}

type bubbleClock struct{ start time.Time }

func (c bubbleClock) Elapsed() time.Duration { return time.Since(c.start) }
func (c bubbleClock) Wall() time.Time        { return time.Now() }
