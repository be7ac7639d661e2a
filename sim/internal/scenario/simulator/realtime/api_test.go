package realtime

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A stubHost needs no engine. It keeps the steps until the test takes them.
type stubHost struct {
	postNow
	steps    []func() engine.Outcome
	failures chan error
}

func (h *stubHost) Step(_ engine.Point, f func() engine.Outcome) { h.steps = append(h.steps, f) }

func (h *stubHost) Fail(err error) { h.failures <- err }

type stoppedClock struct{ engine.Clock }

func (stoppedClock) Elapsed() time.Duration { return 0 }

func apiOf(t *testing.T, serve http.HandlerFunc) (*ServerAPI, *stubHost) {
	server, host := httptest.NewServer(serve), &stubHost{failures: make(chan error, 1)}
	t.Cleanup(server.Close)
	return NewServerAPI(t.Context(), ServerConfig{
		Plane: &Plane{URL: server.URL, Transport: server.Client().Transport}, Host: host, Clock: stoppedClock{},
		Memory: apiserver.New(apiserver.Options{}), Kinds: KindsOf(apiserver.Builtin()),
	}), host
}

// recordingAPI returns a ServerAPI whose server accepts every write, and issues the UID real-NAME.
func recordingAPI(t *testing.T) (_ *ServerAPI, _ *stubHost, writes *[]string) {
	writes = new([]string)
	a, host := apiOf(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		*writes = append(*writes, fmt.Sprintf("%s %s %s", r.Method, filepath.Base(r.URL.Path), body))
		content := decoded(t, string(body))
		meta := content["metadata"].(map[string]any)
		meta["uid"] = fmt.Sprint("real-", meta["name"])
		json.NewEncoder(w).Encode(content)
	})
	store(t, a, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}")
	return a, host, writes
}

func decoded(t *testing.T, text string) (content map[string]any) {
	if err := yaml.Unmarshal([]byte(text), &content); err != nil {
		t.Error(err)
	}
	return content
}

// store makes an object appear in etcd's history.
func store(t *testing.T, a *ServerAPI, text string) {
	a.Publish(a.Adopt(decoded(t, text), int64(a.version)+1), false)
}

func TestReferencesGetTheUIDsOfTheServer(t *testing.T) {
	g := NewWithT(t)
	a, _, writes := recordingAPI(t)
	object := func(name, more string) string {
		return "{apiVersion: v1, kind: ConfigMap, metadata: {namespace: shop, name: " + name + ", " + more + "}, data: {word: given}}"
	}
	const owned = "ownerReferences: [{uid: given}]"
	store(t, a, object("early", owned))
	for _, text := range []string{object("owner", "uid: given"), object("late", owned)} {
		g.Expect(a.Load(decoded(t, text))).Error().NotTo(HaveOccurred())
	}
	a.Patch(engine.Ref{Kind: "ConfigMap", Namespace: "shop", Name: "edited"}, "application/merge-patch+json", []byte(`{"metadata":{"ownerReferences":[{"uid":"given"}]}}`), "")
	const corrected = `"ownerReferences":[{"uid":"real-owner"}]`
	g.Expect(*writes).To(HaveExactElements(
		Not(ContainSubstring("uid")),
		`PATCH early {"metadata":{`+corrected+`}}`,
		And(ContainSubstring(corrected), ContainSubstring(`"word":"given"`)),
		`PATCH edited {"metadata":{`+corrected+`}}`,
	))
}

func TestAggregatedRolesGetTheirRules(t *testing.T) {
	g := NewWithT(t)
	a, host, writes := recordingAPI(t)
	role := func(name, partOf, more string) {
		store(t, a, "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: "+name+", labels: {to: "+partOf+"}}, "+more+"}")
	}
	selects := func(name string) string {
		return "aggregationRule: {clusterRoleSelectors: [{matchLabels: {to: " + name + "}}]}"
	}
	role("edit", "view", selects("edit")) // the two select each other
	role("view", "edit", selects("view")+", rules: [{verbs: [get]}]")
	role("reader", "view", "rules: [{verbs: [get]}]")
	role("other", "none", "rules: [{verbs: [delete]}]")
	g.Expect(a.AggregateRoles()).To(Succeed())
	g.Expect(*writes).To(HaveExactElements(And(HavePrefix("PATCH edit "), HaveSuffix(`"rules":[{"verbs":["get"]}]}`))))

	*writes = nil
	role("lister", "view", "rules: [{verbs: [list]}]")
	role("second-lister", "view", "rules: [{verbs: [list]}]")
	g.Expect(host.steps).To(HaveLen(1))
	host.steps[0]()
	g.Expect(*writes).To(And(HaveLen(2), HaveEach(HaveSuffix(`"rules":[{"verbs":["list"]},{"verbs":["get"]}]}`))))
}

// The server is one whose etcd is too old for streamed lists.
func TestAWatchNeedsNoStreamedListAndOutlastsTheRun(t *testing.T) {
	g := NewWithT(t)
	a, host := apiOf(t, func(w http.ResponseWriter, r *http.Request) {
		switch q := r.URL.Query(); {
		case q.Has("sendInitialEvents") || q.Get("labelSelector") != "a=b":
			w.WriteHeader(http.StatusBadRequest)
			io.WriteString(w, `{"message":"not supported"}`)
		case !q.Has("watch"):
			io.WriteString(w, `{"apiVersion":"v1","kind":"PodList","metadata":{"resourceVersion":"7"},"items":[{"metadata":{"name":"old","resourceVersion":"5"}}]}`)
		case q.Get("resourceVersion") == "7" && q.Get("timeoutSeconds") == watchSeconds:
			io.WriteString(w, `{"type":"ADDED","object":{"apiVersion":"v1","kind":"Pod","metadata":{"name":"new","resourceVersion":"8"}}}`)
		}
	})
	var events []string
	watch := func(selector string) error {
		w, err := a.Watch("Pod", apiserver.WatchOptions{LabelSelector: selector})
		g.Expect(err).NotTo(HaveOccurred())
		w.Open(func(e engine.Event) {
			events = append(events, fmt.Sprint(e.Type, " ", e.Revision.Ref().Name, " ", e.Revision.Version()))
		})
		return <-host.failures
	}
	g.Expect(watch("a=b")).To(MatchError(io.EOF))
	g.Expect(events).To(HaveExactElements("ADDED old 5", "BOOKMARK  7", "ADDED new 8"))
	g.Expect(watch("")).To(MatchError("watch /api/v1/pods: not supported"))
}

func TestTheServerSeesAllOfAnImpersonation(t *testing.T) {
	g := NewWithT(t)
	sent := http.Header{impersonateUser: {"ada"}, "Impersonate-Group": {"a, b", "c"}, "Impersonate-Uid": {"1"}, "Impersonate-Extra-Scopes": {"x", "y"}}
	var seen []http.Header
	a, _ := apiOf(t, func(w http.ResponseWriter, r *http.Request) {
		seen = append(seen, r.Header)
		w.WriteHeader(http.StatusForbidden)
	})
	a.Serve(&engine.Request{Method: http.MethodGet, Path: "/api/v1/pods", Header: impersonationFields(sent)})
	g.Expect(seen).To(HaveLen(2), "the request, and the review of its permission")
	for name, values := range sent {
		g.Expect(seen).To(HaveEach(HaveKeyWithValue(name, values)))
	}
	g.Expect(impersonationFields(http.Header{"Impersonate-Group": {"a"}})).To(BeEmpty(), "the pod's own user gains no group")
}

func TestPodsNeedAServiceAccountOnlyOnRequest(t *testing.T) {
	g, dir := NewWithT(t), t.TempDir()
	arguments := filepath.Join(dir, "arguments")
	writeServers(t, dir, `case $0 in *etcd) exec /bin/sleep 600;; esac; echo "$@" >'`+arguments+`'`)
	for _, isOn := range []bool{false, true} {
		Binaries(dir).Start(t.Context(), StartOptions{ServiceAccounts: isOn})
		text, _ := os.ReadFile(arguments)
		g.Expect(strings.Contains(string(text), "ServiceAccount")).To(Equal(!isOn), "%s", text)
	}
	a, _, writes := recordingAPI(t)
	a.Plane.ServiceAccounts = true
	g.Expect(a.Load(decoded(t, "{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: web}}"))).Error().NotTo(HaveOccurred())
	g.Expect(*writes).To(HaveExactElements(And(HavePrefix("POST serviceaccounts"), ContainSubstring(`"default"`)), HavePrefix("POST pods")))
}
