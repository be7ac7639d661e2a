package envtest

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const inDefault = "/api/v1/namespaces/default/"

// send makes a request as the administrator, unless header says otherwise. It returns the status code and the body.
func send(s *apiserver.Server, method, path, body string, header ...string) string {
	r := &engine.Request{Method: method, Path: path, Body: []byte(body), Header: map[string]string{
		"X-Remote-User": "admin", "X-Remote-Group": "system:masters", "Content-Type": "application/yaml", "User-Agent": "suite.test/v0",
	}}
	for pair := range slices.Chunk(header, 2) {
		r.Header[pair[0]] = pair[1]
	}
	response := s.Serve(r)
	return fmt.Sprintf("code %d %s", response.Status, response.Body)
}

func expect(tb testing.TB, got, part string) {
	tb.Helper()
	if !strings.Contains(got, part) {
		tb.Errorf("got %s\nwant it to contain %s", got, part)
	}
}

func TestServerReportsIgnoredFlags(t *testing.T) {
	_, got := NewServer(strings.Fields(`--allow-privileged=true --allow-privileged=true --v 5 --audit-log-path=- --secure-port=1 --authorization-mode=Node,RBAC
		--feature-gates=ConstrainedImpersonation=true,WatchList=false --feature-gates=Unknown=true --runtime-config=api/all=x
		--enable-admission-plugins=Priority,AlwaysPullImages --disable-admission-plugins=CertificateSigning --service-cluster-ip-range=x`), apiserver.Options{})
	want := strings.Fields(`--authorization-mode=Node --enable-admission-plugins=AlwaysPullImages --feature-gates=WatchList=false,Unknown=true
		--runtime-config=api/all=x --service-cluster-ip-range=x`)
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestServerHonoursFlags(t *testing.T) {
	const pod = `{metadata: {name: a}, spec: {containers: [{name: c, image: i}]}}`
	const service = `{metadata: {name: a}, spec: {ipFamilyPolicy: PreferDualStack, ports: [{port: 80}]}}`
	for _, c := range []struct {
		flag             string
		cluster          bool
		path, body, want string
	}{
		{"", false, inDefault + "pods", pod, `serviceaccount \"default\" not found`},
		{"", true, inDefault + "pods", pod, `"serviceAccountName":"default"`},
		{"--disable-admission-plugins=ServiceAccount", false, inDefault + "pods", pod, `"manager":"suite.test"`},
		{"--disable-admission-plugins=NamespaceLifecycle", false, "/api/v1/namespaces/missing/services", service, "code 201"},
		{"", false, "/api/v1/nodes", `{metadata: {name: a}}`, "not-ready"},
		{"", false, "/api/v1/nodes", `{metadata: {name: a}, spec: 1}`, "code 400"},
		{"", false, "/api/v1/nodes", `{metadata: {name: a, managedFields: [{manager: 1}]}}`, "code 400"},
		{"", true, "/api/v1/nodes", `{metadata: {name: a}}`, `"spec":{}`},
		{"--disable-admission-plugins=TaintNodesByCondition", false, "/api/v1/nodes", `{metadata: {name: a}}`, `"spec":{}`},
		{"--service-cluster-ip-range=fd00::/112,10.96.0.0/12", false, inDefault + "services", service, `["fd00::fffe","10.111.255.254"]`},
	} {
		t.Run(c.flag+" "+c.want, func(t *testing.T) {
			s, _ := NewServer(strings.Fields(c.flag), apiserver.Options{Cluster: c.cluster})
			expect(t, send(s, http.MethodPost, c.path, c.body), c.want)
		})
	}
}

func TestServerAuthorizesGroups(t *testing.T) {
	const owned = `{metadata: {name: a, ownerReferences: [{apiVersion: v1, kind: Node, name: a, uid: a, blockOwnerDeletion: true}]}}`
	for _, c := range []struct {
		flags   string
		cluster bool
		want    string
	}{
		{"--authorization-mode=AlwaysAllow", false, "code 201"},
		{"--authorization-mode=RBAC", false, "cannot create"}, // no controller aggregates the role
		{"--authorization-mode=RBAC", true, "code 201"},
		{"--authorization-mode=RBAC --enable-admission-plugins=OwnerReferencesPermissionEnforcement", true, "cannot set blockOwnerDeletion"},
	} {
		s, _ := NewServer(strings.Fields(c.flags), apiserver.Options{Cluster: c.cluster})
		expect(t, send(s, http.MethodPost, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
			`{metadata: {name: a}, roleRef: {kind: ClusterRole, name: edit}, subjects: [{kind: Group, name: b}]}`), "code 201")
		expect(t, send(s, http.MethodPost, inDefault+"configmaps", owned, "X-Remote-Group", "a\nb"), c.want)
	}
}

func TestServerCallsWebhooks(t *testing.T) {
	for flag, want := range map[string][]string{
		"": {"code 500", "https://127.0.0.1:40000/mutate?", `"userInfo":{"username":"u","groups":["a","b","system:authenticated"]}`},
		"--disable-admission-plugins=MutatingAdmissionWebhook": {"code 201"},
	} {
		var call string
		s, _ := NewServer(strings.Fields(flag), apiserver.Options{Webhooks: func(to kind.Webhook, review []byte) ([]byte, error) {
			call = to.URL + string(review)
			return nil, errors.New("refused")
		}})
		expect(t, send(s, http.MethodPost, "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", `{metadata: {name: a}, webhooks: [{
  name: a.example.com, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {url: "https://127.0.0.1:40000//mutate"},
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]}]}`), "code 201")
		response := send(s, http.MethodPost, inDefault+"configmaps", `{metadata: {name: a}}`, "X-Remote-User", "u", "X-Remote-Group", "a\nb")
		for _, part := range want {
			expect(t, response+call, part)
		}
	}
}

type manualClock struct{ elapsed time.Duration }

func (c *manualClock) Elapsed() time.Duration { return c.elapsed }
func (c *manualClock) Wall() time.Time {
	return time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC).Add(c.elapsed)
}

func TestServerDatesManagersByItsClock(t *testing.T) {
	clock := &manualClock{}
	s, _ := NewServer(nil, apiserver.Options{Clock: clock})
	expect(t, send(s, http.MethodPost, inDefault+"configmaps?fieldManager=a", `{metadata: {name: a}, data: {a: x}}`), "code 201")
	for _, step := range []struct{ manager, data, want string }{
		{"b", "a: x, b: x", "a0 b1 "},
		{"a", "a: z, b: x", "b1 a2 "},
		{"b", "a: z, b: x", "b1 a2 "},
	} {
		clock.elapsed += time.Second
		expect(t, send(s, http.MethodPut, inDefault+"configmaps/a?fieldManager="+step.manager, `{metadata: {name: a}, data: {`+step.data+`}}`), "code 200")
		got := ""
		for _, e := range apiserver.As[corev1.ConfigMap](s.List("ConfigMap", "default")[0]).ManagedFields {
			got += fmt.Sprintf("%s%d ", e.Manager, e.Time.Second())
		}
		expect(t, got, step.want)
	}
}

// BenchmarkServerWrites creates and patches a pod, to show what envtest's details add to a scenario's server.
func BenchmarkServerWrites(b *testing.B) {
	bare, _ := NewServer([]string{"--disable-admission-plugins=ServiceAccount"}, apiserver.Options{})
	for name, s := range map[string]*apiserver.Server{"bare": bare, "scenario": apiserver.New(apiserver.Options{Cluster: true})} {
		b.Run(name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				pod := fmt.Sprint(name, i)
				expect(b, send(s, http.MethodPost, inDefault+"pods", fmt.Sprintf(`{"metadata":{"name":%q},"spec":{"containers":[{"name":"c","image":%[1]q}]}}`, pod)), "code 201")
				expect(b, send(s, http.MethodPatch, inDefault+"pods/"+pod+"/status", fmt.Sprintf(`{"status":{"message":%q}}`, pod),
					"Content-Type", "application/merge-patch+json"), "code 200")
			}
		})
	}
}
