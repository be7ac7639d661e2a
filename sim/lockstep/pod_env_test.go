package lockstep

import "testing"

// Some installations point the operator at a proxy of the API server, which no run has.
func TestAPodCannotMoveTheAPIServer(t *testing.T) {
	pod := Pod{Env: map[string]string{"KUBERNETES_SERVICE_HOST": "localhost", "KUBERNETES_SERVICE_PORT": "7445", "REGION": "north"}}
	env := pod.environment()
	if env["KUBERNETES_SERVICE_HOST"] != apiHost || env["KUBERNETES_SERVICE_PORT"] != "443" || env["REGION"] != "north" {
		t.Errorf("want the simulated API server and the pod's other variable, got %v", env)
	}
}
