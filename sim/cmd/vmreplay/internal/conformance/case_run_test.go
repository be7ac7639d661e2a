package conformance

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A testCase is a sequence of client calls. It must depend on the server only through the
// responses.
type testCase struct {
	name string
	run  func(*caseRun)
	// managed keeps metadata.managedFields in the transcript.
	managed bool
	// variation marks a case that repeats others with another field or kind. TestCases takes a sample of those.
	variation bool
}

// A caseRun is one run of a case against one server.
type caseRun struct {
	tb     testing.TB
	ctx    context.Context
	server *server
	// ns is the test case's namespace, and the name prefix of its cluster-scoped objects.
	ns  string
	rec *recorder

	config *rest.Config
	kube   kubernetes.Interface
	dyn    dynamic.Interface
	ctl    client.WithWatch
}

// A server is the real or the simulated API server.
type server struct {
	name   string
	config *rest.Config
	// compact discards the server's history of a kind.
	compact func(kind string)
	// touch is the write of the fault concurrentWrite. It is nil for a real server.
	touch func(engine.Ref) error
}

// waitTimeout bounds waits for a real server on a busy machine. Only a failing case waits that
// long.
const waitTimeout = 20 * time.Second

// transcriptOf runs a case against a server and returns its masked transcript.
func transcriptOf(tb testing.TB, s *server, c testCase, ns string) []entry {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), 3*waitTimeout)
	defer cancel()
	t := newCaseRun(ctx, tb, s, ns)
	t.create(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"%s"}}`, ns)
	t.rec.reset()
	c.run(t)
	return masked(t.rec.entries(), c.managed)
}

func newCaseRun(ctx context.Context, tb testing.TB, s *server, ns string) *caseRun {
	tb.Helper()
	t := &caseRun{tb: tb, ctx: ctx, server: s, ns: ns, rec: &recorder{}}
	t.config = rest.CopyConfig(s.config)
	t.config.QPS = -1
	t.config.UserAgent = "tester"
	t.config.Wrap(func(next http.RoundTripper) http.RoundTripper { return recording{next, t.rec} })
	t.kube = need(kubernetes.NewForConfig(t.config))(t)
	t.dyn = need(dynamic.NewForConfig(t.config))(t)
	return t
}

// controllerRuntime returns a controller-runtime client. It is created on first use, because it
// requests the discovery documents.
func (t *caseRun) controllerRuntime() client.WithWatch {
	if t.ctl == nil {
		t.ctl = need(client.NewWithWatch(t.config, client.Options{Scheme: typedScheme()}))(t)
	}
	return t.ctl
}

func typedScheme() *runtime.Scheme {
	s := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, kubevirtv1.AddToScheme} {
		if err := add(s); err != nil {
			panic(err)
		}
	}
	return s
}

// need fails the case if a setup step fails.
func need[T any](v T, err error) func(*caseRun) T {
	return func(t *caseRun) T {
		t.tb.Helper()
		t.ok(err)
		return v
	}
}

func (t *caseRun) ok(err error) {
	t.tb.Helper()
	if err != nil {
		t.tb.Fatalf("%s: setup of the case failed: %v", t.server.name, err)
	}
}

// note adds a value to the transcript, which is compared between the two servers.
func (t *caseRun) note(what string, found any) { t.rec.add(entry{Call: what, Body: found}) }

// noteError adds a client's error message to the transcript.
func (t *caseRun) noteError(what string, err error) {
	found := "none"
	if err != nil {
		found = err.Error()
	}
	t.note(what, found)
}

// named returns the name for a cluster-scoped object of the case.
func (t *caseRun) named(name string) string { return t.ns + "-" + name }

// object parses an object from YAML, replacing NS with the case's namespace.
func (t *caseRun) object(format string, args ...any) *unstructured.Unstructured {
	t.tb.Helper()
	o := &unstructured.Unstructured{}
	t.ok(yaml.Unmarshal([]byte(t.text(format, args...)), &o.Object))
	return o
}

// resource returns the client for a kind, in the case's namespace if the kind is namespaced.
func (t *caseRun) resource(apiVersion, kind string) dynamic.ResourceInterface {
	t.tb.Helper()
	r, ok := endpoints[apiVersion+" "+kind]
	if !ok {
		t.tb.Fatalf("no endpoint is known for %s %s: add it to endpoints", apiVersion, kind)
	}
	gv := need(schema.ParseGroupVersion(apiVersion))(t)
	all := t.dyn.Resource(gv.WithResource(r.plural))
	if !r.namespaced {
		return all
	}
	return all.Namespace(t.ns)
}

func (t *caseRun) resourceOf(o *unstructured.Unstructured) dynamic.ResourceInterface {
	t.tb.Helper()
	return t.resource(o.GetAPIVersion(), o.GetKind())
}

// create creates an object that the case needs.
func (t *caseRun) create(format string, args ...any) *unstructured.Unstructured {
	t.tb.Helper()
	o := t.object(format, args...)
	return need(t.resourceOf(o).Create(t.ctx, o, createOptions))(t)
}

type endpoint struct {
	plural     string
	namespaced bool
}

// endpoints holds the endpoints of all kinds, by API version and kind.
var endpoints = func() map[string]endpoint {
	all := map[string]endpoint{}
	defined, err := crd.Load(shapesFolder)
	if err != nil {
		panic(err)
	}
	for _, r := range slices.Concat(apiserver.Builtin(), facts.Kinds(), defined) {
		all[r.GVK().GroupVersion().String()+" "+r.Kind] = endpoint{r.Plural, r.Namespaced}
	}
	return all
}()

func (t *caseRun) String() string { return fmt.Sprintf("%s on %s", t.ns, t.server.name) }
