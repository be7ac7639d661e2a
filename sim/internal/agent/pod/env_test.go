package pod

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
)

// Some installations point the operator at a proxy of the API server, which no run has.
func TestAPodCannotMoveTheAPIServer(t *testing.T) {
	pod := agent.Pod{Env: map[string]string{"KUBERNETES_SERVICE_HOST": "localhost", "KUBERNETES_SERVICE_PORT": "7445", "REGION": "north"}}
	env := environmentOf(&pod)
	if env["KUBERNETES_SERVICE_HOST"] != network.APIHost || env["KUBERNETES_SERVICE_PORT"] != "443" || env["REGION"] != "north" {
		t.Errorf("want the simulated API server and the pod's other variable, got %v", env)
	}
}
