package apiserver

import (
	"net/http"
	"strings"
	"testing"
)

func TestAFurtherPortOfAServiceGetsItsOwnNodePort(t *testing.T) {
	s, _ := newTestServer(t)
	mustCreate(t, s, `{apiVersion: v1, kind: Service, metadata: {namespace: default, name: s}, spec: {type: NodePort, ports: [{name: a, port: 80}]}}`)
	const withTwoPorts = `{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "s"},
		"spec": {"type": "NodePort", "ports": [{"name": "a", "port": 80}, {"name": "b", "port": 81}]}}`
	r := do(s, http.MethodPut, "/api/v1/namespaces/default/services/s", withTwoPorts)
	body := string(r.Body)
	if r.Status != http.StatusOK || !strings.Contains(body, `"nodePort":30000`) || !strings.Contains(body, `"nodePort":30001`) {
		t.Errorf("want the node ports 30000 and 30001, got %d: %s", r.Status, body)
	}
}
