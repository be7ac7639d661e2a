package realtime

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestA403IsExplainedByThePermissionsOfItsPath(t *testing.T) {
	const rbac = "/apis/rbac.authorization.k8s.io/v1"
	for _, c := range []struct {
		method, path string
		want         []string
	}{
		{"POST", "/api/v1/namespaces/shop/events", []string{"create events"}},
		{"POST", "/apis/events.k8s.io/v1/namespaces/shop/events", []string{"create events.events.k8s.io"}},
		{"GET", "/apis/apps/v1/deployments?watch=true", []string{"watch deployments.apps"}},
		{"GET", rbac + "/namespaces/shop/roles/a", []string{"get roles.rbac.authorization.k8s.io"}},
		{"PUT", rbac + "/namespaces/shop/roles/a", []string{"update roles.rbac.authorization.k8s.io", "escalate roles.rbac.authorization.k8s.io"}},
		{"POST", rbac + "/clusterrolebindings", []string{"create clusterrolebindings.rbac.authorization.k8s.io", "bind clusterroles.rbac.authorization.k8s.io"}},
		{"GET", "/version", nil},
	} {
		var found []string
		for _, p := range permissionsFor(&engine.Request{Method: c.method, Path: c.path}) {
			found = append(found, engine.Permission{Verb: p.Verb, Group: p.Group, Resource: p.Resource}.String())
		}
		NewWithT(t).Expect(found).To(Equal(c.want), c.path)
	}
}
