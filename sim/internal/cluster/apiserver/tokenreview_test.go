package apiserver

import (
	"fmt"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/loopback"
)

func TestTokenReview(t *testing.T) {
	s, clock := newTestServer(t)
	mustCreate(t, s, "{apiVersion: v1, kind: ServiceAccount, metadata: {namespace: default, name: a}}")
	const account = "/api/v1/namespaces/default/serviceaccounts/a"
	issue := func() string {
		return jsonmap.Text(jsonmap.Child(mustServe(t, s, 201, "POST", account+"/token", `{"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest","spec":{}}`), "status"), "token")
	}
	review := func(token, audiences, want string) {
		t.Helper()
		got := jsonmap.Child(mustServe(t, s, 201, "POST", "/apis/authentication.k8s.io/v1/tokenreviews",
			fmt.Sprintf(`{"apiVersion":"authentication.k8s.io/v1","kind":"TokenReview","spec":{"token":%q,"audiences":[%s]}}`, token, audiences)), "status")
		if jsonmap.Text(jsonmap.Child(got, "user"), "username") != want || (got["authenticated"] == true) != (want != "") {
			t.Errorf("want the user %q, got %v", want, got)
		}
	}
	token := issue()
	review("junk", "", "")
	review(protocol.Token, "", "admin")
	review(loopback.Name, "", "admin")
	review(token, "", "system:serviceaccount:default:a")
	review(token, `"vault"`, "")
	clock.elapsed += 2 * time.Hour
	review(token, "", "")
	token = issue()
	mustServe(t, s, 200, "DELETE", account, "")
	review(token, "", "")
}
