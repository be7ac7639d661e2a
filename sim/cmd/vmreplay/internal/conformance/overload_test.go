//go:build conformance

package conformance

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A rejection holds the parts of an error response that decide what client-go does with it.
type rejection struct {
	Code       int
	RetryAfter string
	Body       string // the reason of a Status, or the plain text
}

func rejectionOf(code int, retryAfter string, body []byte) rejection {
	var status metav1.Status
	if json.Unmarshal(body, &status) == nil {
		body = []byte(status.Reason)
	}
	return rejection{code, retryAfter, string(body)}
}

const configMapsPath = "/api/v1/namespaces/default/configmaps"

// TestInjectedRejections provokes 429, 503 and 504 from a real server, and compares them with the
// responses of the faults throttle, unavailable and inFlight.
func TestInjectedRejections(t *testing.T) {
	env, admin := start(t, func(env *envtest.Environment) {
		withoutCRDs(env)
		env.ControlPlane.APIServer.Configure().Set("enable-priority-and-fairness", "false").Set("max-mutating-requests-inflight", "1")
	})
	c := newCaseRun(t.Context(), t, &server{name: "real", config: admin}, "default")
	compare := func(effect engine.Effect, theirs rejection) {
		diff := cmp.Diff(theirs, injected(t, effect))
		if finalSummary.count("injected rejections", diff == ""); diff != "" {
			t.Errorf("%T (-real +injected):\n%s", effect, diff)
		}
	}

	compare(fault.InFlight{Client: fault.TimesOut}, c.rejected(admin, http.StatusGatewayTimeout, http.MethodPost, configMapsPath+"?timeout=1ns", `{"metadata":{"generateName":"a"}}`))

	services := c.dyn.Resource(schema.GroupVersionResource{Group: "apiregistration.k8s.io", Version: "v1", Resource: "apiservices"})
	need(services.Create(c.ctx, c.object(`{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.absent.example.com}, spec: {group: absent.example.com,
		version: v1, service: {namespace: default, name: absent}, insecureSkipTLSVerify: true, groupPriorityMinimum: 1, versionPriority: 1}}`), createOptions))(c)
	unavailable := c.rejected(admin, http.StatusServiceUnavailable, http.MethodGet, "/apis/absent.example.com/v1/things", "")
	unavailable.Body = string(metav1.StatusReasonServiceUnavailable) // client-go derives this reason from the aggregator's plain text
	compare(fault.Unavailable(true), unavailable)

	c.create(`{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: tenant}, subjects: [{kind: User, name: tenant}],
		roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}}`)
	tenant := need(env.AddUser(envtest.User{Name: "tenant"}, nil))(c).Config() // system:masters is never throttled
	c.occupy(tenant)
	compare(fault.Throttle(time.Second), c.rejected(tenant, http.StatusTooManyRequests, http.MethodDelete, configMapsPath+"/absent", ""))
}

// injected returns the response that a fault gives to a create.
func injected(t *testing.T, effect engine.Effect) rejection {
	t.Helper()
	e := engine.New(engine.Config{
		End: time.Minute, Server: apiserver.New(apiserver.Options{}), Schedule: []engine.Fault{{Point: "p: create ConfigMap default #1", Effect: effect}},
	})
	turn := e.Quiesced(0, []protocol.Arrival{{Kind: protocol.Request, ID: 1, Process: "p", Method: http.MethodPost, Path: configMapsPath, Body: []byte("{}")}})
	a := e.Quiesced(turn.Until, nil).Actions[0]
	return rejectionOf(a.Status, a.Header["Retry-After"], a.Body)
}

// sendOnce makes one request, without client-go's retries.
func sendOnce(ctx context.Context, client *http.Client, method, url string, body io.Reader) (rejection, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return rejection{}, err
	}
	req.Header.Set("Content-Type", "application/json")
	res, err := client.Do(req)
	if err != nil {
		return rejection{}, err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	return rejectionOf(res.StatusCode, res.Header.Get("Retry-After"), answer), err
}

// rejected repeats a request until it gets the given status.
func (t *caseRun) rejected(as *rest.Config, code int, method, path, body string) (last rejection) {
	t.tb.Helper()
	client := need(rest.HTTPClientFor(as))(t)
	var failed error
	if wait.PollUntilContextTimeout(t.ctx, 50*time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
		last, failed = sendOnce(ctx, client, method, strings.TrimSuffix(as.Host, "/")+path, strings.NewReader(body))
		return last.Code == code, nil
	}) != nil {
		t.tb.Fatalf("%s %s: want the status %d, found %+v and the error %v", method, path, code, last, failed)
	}
	return last
}

// occupy takes the server's only slot for writes until the test ends, with a create whose body never comes.
func (t *caseRun) occupy(as *rest.Config) {
	client, done := need(rest.HTTPClientFor(as))(t), make(chan struct{})
	go func() {
		defer close(done)
		_ = wait.PollUntilContextCancel(t.ctx, 20*time.Millisecond, true, func(ctx context.Context) (bool, error) { // it can be rejected itself
			body, _ := io.Pipe()
			defer context.AfterFunc(ctx, func() { body.Close() })()
			_, _ = sendOnce(ctx, client, http.MethodPost, strings.TrimSuffix(as.Host, "/")+configMapsPath, body)
			return false, nil
		})
	}()
	t.tb.Cleanup(func() { <-done })
}
