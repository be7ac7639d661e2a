package realtime

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
)

func TestTheAPIServerLeavesPort443ToAWebhook(t *testing.T) {
	p := &process{run: &realRun{options: &bubble.Options{}}}
	for own, want := range map[string]string{"9443": "443", "443": "10443"} {
		program := &RealProgram{Pod: agent.Pod{Services: map[string]string{"hooks.system.svc:443": own}}}
		if env := p.specOf(program, "", nil).Env; !slices.Contains(env, "KUBERNETES_SERVICE_PORT="+want) {
			t.Errorf("with a webhook on %s: want the port %s, found %q", own, want, env)
		}
	}
}

func TestTheProxyKeepsImpersonatedGroups(t *testing.T) {
	req := httptest.NewRequest(http.MethodGet, "/api/v1/pods", http.NoBody)
	req.Header = http.Header{"Impersonate-User": {"ada"}, "Impersonate-Group": {"tenants"}}
	if a, err := new(process).arrivalOf(req); err != nil || a.Header["Impersonate-User"] != "ada" || a.Header["Impersonate-Group"] != "tenants" {
		t.Errorf("want the user and the group, found %v and %v", a.Header, err)
	}
}
