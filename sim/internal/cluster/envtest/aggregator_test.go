package envtest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/discovery"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const (
	apiServices = "/apis/apiregistration.k8s.io/v1/apiservices"
	apiService  = `{metadata: {name: v1.b.example}, spec: {group: b.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1,
  service: {namespace: default, name: b}}}`
)

// An aggregatorTest is a server with an aggregation layer.
type aggregatorTest struct {
	*apiserver.Server
	engine    *engine.Engine
	connected string
}

func newAggregatorTest(post protocol.Post) *aggregatorTest {
	a := &aggregatorTest{engine: engine.New(engine.Config{End: 24 * time.Hour})}
	a.Server, _ = NewServer([]string{"--authorization-mode=RBAC"}, apiserver.Options{Clock: a.engine})
	Aggregate(a.Server, a.engine, post, func(name string) { a.connected = name })
	return a
}

func (a *aggregatorTest) get(path string, header ...string) string {
	return send(a.Server, http.MethodGet, path, "", header...)
}

// settled returns the APIService after a minute.
func (a *aggregatorTest) settled() string {
	end := a.engine.Elapsed() + time.Minute
	for now := a.engine.Elapsed(); now < end; {
		now = a.engine.Quiesced(now, nil).Until
	}
	return a.get(apiServices + "/v1.b.example")
}

func TestAPIServiceWithoutServer(t *testing.T) {
	a := newAggregatorTest(func(protocol.Letter) (*protocol.Letter, error) { return nil, protocol.ErrNobody })
	expect(t, send(a.Server, http.MethodPost, crds, blobCRD("", "null")), "code 201")
	legacy := a.get("/apis")
	aggregated := a.get("/apis", "Accept", discovery.AcceptV2)
	const slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
	const slice = `{metadata: {generateName: b, labels: {kubernetes.io/service-name: b}}, addressType: IPv4, ports: [{port: 443}]`
	for _, step := range []struct{ method, path, body, reason string }{
		{http.MethodPost, apiServices, apiService, "ServiceNotFound"},
		{http.MethodPost, inDefault + "services", `{metadata: {name: b}, spec: {ports: [{port: 80}]}}`, "ServicePortError"},
		{http.MethodPut, inDefault + "services/b", `{metadata: {name: b}, spec: {ports: [{port: 443}]}}`, "EndpointsNotFound"},
		{http.MethodPost, slices, slice + `}`, "MissingEndpoints"},
		{http.MethodPost, slices, slice + `, endpoints: [{addresses: [192.0.2.1]}]}`, "FailedDiscoveryCheck"},
	} {
		expect(t, send(a.Server, step.method, step.path, step.body), "code 20")
		expect(t, a.settled(), `"reason":"`+step.reason+`","status":"False"`)
	}
	expect(t, a.get("/apis"), strings.TrimSuffix(legacy, "]}")+`,{"name":"b.example"`)
	expect(t, a.get("/apis", "Accept", discovery.AcceptV2),
		strings.TrimSuffix(aggregated, "]}")+`,{"metadata":{"name":"b.example"},"versions":[{"version":"v1","freshness":"Stale"}]}]}`)
	expect(t, a.get("/apis/b.example"), `"preferredVersion":{"groupVersion":"b.example/v1"`)
	expect(t, a.get("/apis/b.example/v1"), "code 503 service unavailable")
	expect(t, a.get("/apis/b.example/v2"), "code 404")
	expect(t, a.get("/apis/b.example/v1/things", "X-Remote-Group", "none"), "code 403")

	expect(t, send(a.Server, http.MethodDelete, apiServices+"/v1.b.example", ""), "code 200")
	expect(t, a.settled(), "code 404")
	expect(t, a.get("/apis/b.example/v1"), "code 404")
	expect(t, a.get("/apis"), legacy)
}

func TestAPIServiceForwards(t *testing.T) {
	failure := protocol.ErrDown
	a := newAggregatorTest(func(l protocol.Letter) (*protocol.Letter, error) {
		body := `{"resources":[{"name":"things","kind":"Thing"}]}`
		if !strings.HasSuffix(l.URL, "/v1") {
			body = fmt.Sprintf("%s %q", l.URL, []string{l.Authorities, l.Header["Host"], l.Header[protocol.RemoteUser], l.Header["Authorization"]})
		}
		return &protocol.Letter{Status: http.StatusOK, Body: []byte(body)}, failure
	})
	expect(t, send(a.Server, http.MethodPost, inDefault+"services", `{metadata: {name: b}, spec: {type: ExternalName, externalName: localhost}}`), "code 201")
	expect(t, send(a.Server, http.MethodPost, apiServices, apiService), "code 201")
	expect(t, a.settled(), "FailedDiscoveryCheck")
	expect(t, a.connected, "v1.b.example")
	failure = protocol.ErrUnanswered
	expect(t, a.settled(), "FailedDiscoveryCheck")
	failure = nil
	expect(t, a.settled(), `"reason":"Passed","status":"True"`)
	expect(t, a.get("/apis", "Accept", discovery.AcceptV2), `"resource":"things"`)
	expect(t, a.get("/apis/b.example/v1/things?limit=1", "Authorization", "secret"),
		`code 200 https://localhost:443/apis/b.example/v1/things?limit=1 ["none" "b.default.svc" "admin" ""]`)
	expect(t, a.get("/apis/b.example/v1/things?watch=true"), "code 501")
	failure = protocol.ErrDown
	expect(t, a.get("/apis/b.example/v1/things"), "code 503 error trying to reach service")
	expect(t, a.settled(), "FailedDiscoveryCheck")
}
