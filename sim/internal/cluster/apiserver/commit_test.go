package apiserver

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

func TestTheValuesOfARejectedSecretAreMasked(t *testing.T) {
	s, _ := newTestServer(t)
	const secrets = "/api/v1/namespaces/default/secrets"
	for i, c := range []struct{ method, path, metadata string }{
		{http.MethodPost, secrets, `{"name":"BAD"}`},
		{http.MethodPost, secrets, `{"name":"a","namespace":"other"}`},
		{http.MethodPut, secrets + "/absent", `{"name":"absent"}`},
	} {
		value := fmt.Sprint("dummy-rejected-", 4711+i)
		answer := do(s, c.method, c.path, fmt.Sprintf(`{"apiVersion":"v1","kind":"Secret","metadata":%s,"stringData":{"a":%q}}`, c.metadata, value))
		if answer.Status < http.StatusBadRequest || mask.Text(value) == value {
			t.Errorf("%+v: want a rejection and a mask, got %d and %q", c, answer.Status, mask.Text(value))
		}
	}
}
