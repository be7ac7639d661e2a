package apiserver

import (
	"cmp"
	"net/http"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// serveLog returns the log of a container that has started. The default is the pod's first
// container.
func (s *Server) serveLog(pod *Object, container string) (*engine.Response, error) {
	typed := As[corev1.Pod](pod)
	container = cmp.Or(container, typed.Spec.Containers[0].Name)
	for _, status := range typed.Status.ContainerStatuses {
		if status.Name == container && status.State.Waiting != nil {
			return nil, apireply.BadRequest("container %q in pod %q is waiting to start: %s", container, pod.Ref().Name, status.State.Waiting.Reason)
		}
	}
	return &engine.Response{Status: http.StatusOK, Header: apireply.TextHeader, Body: []byte(s.log(pod.Content(), container))}, nil
}
