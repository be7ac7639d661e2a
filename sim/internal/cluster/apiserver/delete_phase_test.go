package apiserver

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A pod on a node gets a grace period unless it has finished, whether or not the deletion asks for one.
func TestOnlyUnfinishedPodsGetAGracePeriod(t *testing.T) {
	ten := int64(10)
	for phase, finished := range map[string]bool{"Pending": false, "Running": false, "Unknown": false, "Succeeded": true, "Failed": true} {
		for period, asked := range map[string]*int64{"its own period": nil, "a requested period": &ten} {
			t.Run(phase+" with "+period, func(t *testing.T) {
				s, _ := newTestServer(t)
				pod, err := s.Load(object(t, "{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default}, spec: {nodeName: node-a}, status: {phase: "+phase+"}}"))
				if err != nil {
					t.Fatal(err)
				}
				if err := s.Delete(pod.Ref(), metav1.DeleteOptions{GracePeriodSeconds: asked}); err != nil {
					t.Fatal(err)
				}
				if _, err := s.Get(pod.Ref()); apierrors.IsNotFound(err) != finished {
					t.Errorf("want the pod to be gone: %t, got the error %v", finished, err)
				}
			})
		}
	}
}
