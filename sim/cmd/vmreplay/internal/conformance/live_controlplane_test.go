//go:build conformance

package conformance

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
)

// A controlPlane is a real kube-apiserver with its etcd. It serves one run at a time.
type controlPlane struct {
	config    *rest.Config
	transport http.RoundTripper
	client    *http.Client
	etcd      *clientv3.Client
	kinds     realtime.Kinds // the kinds that runs may use
}

// newControlPlane starts a control plane that stops when the test ends.
func newControlPlane(tb testing.TB) *controlPlane {
	tb.Helper()
	p, _ := newControlPlaneFor(tb, scenarioKinds())
	return p
}

func newControlPlaneFor(tb testing.TB, k realtime.Kinds, plugins ...string) (*controlPlane, *envtest.Environment) {
	tb.Helper()
	env, config := start(tb, func(env *envtest.Environment) {
		env.CRDDirectoryPaths = append(env.CRDDirectoryPaths, "../../../../../fixtures/deckhouse/crds")
		// Runs write objects to etcd and read them from its history, which is simplest in JSON.
		args := env.ControlPlane.APIServer.Configure().Append("storage-media-type", jsonType)
		// The server must hold no Lease of its own, because runs compare and delete all Leases.
		args.Append("feature-gates", "APIServerIdentity=false,UnknownVersionInteroperabilityProxy=false")
		args.Set("disable-admission-plugins", slices.DeleteFunc(slices.Clone(controllerBackedPlugins), func(p string) bool { return slices.Contains(plugins, p) })...)
	})
	p := &controlPlane{config: rest.CopyConfig(config), kinds: k}
	p.config.QPS, p.config.Host = -1, strings.TrimSuffix(config.Host, "/")
	var err error
	if p.transport, err = rest.TransportFor(p.config); err != nil {
		tb.Fatal(err)
	}
	p.client = &http.Client{Transport: p.transport}
	p.etcd, err = clientv3.New(clientv3.Config{Endpoints: []string{env.ControlPlane.Etcd.URL.String()}, Context: tb.Context()})
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = p.etcd.Close() }) // the error is ignored: Close fails because the test's context is already canceled
	return p, env
}

// clear deletes all objects that a scenario may have created, ignoring finalizers, and waits until
// the API server's caches have caught up. It returns the first etcd revision of the next run.
func (p *controlPlane) clear(ctx context.Context) (int64, error) {
	k := scenarioKinds()
	var from int64
	for _, kind := range served(k) {
		gone, err := p.etcd.Delete(ctx, prefixOf(k, kind), clientv3.WithPrefix())
		if err != nil {
			return 0, err
		}
		from = max(from, gone.Header.Revision+1)
	}
	for _, kind := range served(k) {
		if err := p.waitEmpty(ctx, k.Path(engine.Ref{Kind: kind}, "")); err != nil {
			return 0, err
		}
	}
	return from, nil
}

// waitEmpty checks that a collection is empty. The API server answers the list only when its cache
// has caught up with etcd.
func (p *controlPlane) waitEmpty(ctx context.Context, path string) error {
	for {
		code, n, err := p.count(ctx, path)
		switch {
		case code == http.StatusTooManyRequests: // the cache of a new kind is not ready yet
			time.Sleep(100 * time.Millisecond)
		case code == http.StatusOK && err == nil && n == 0:
			return nil
		default:
			return fmt.Errorf("GET %s: want an empty list, found status %d, %d objects, error %w", path, code, n, err)
		}
	}
}

// count lists a collection and returns the status code and the number of items.
func (p *controlPlane) count(ctx context.Context, path string) (code, n int, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.config.Host+path, nil)
	if err != nil {
		return 0, 0, err
	}
	resp, err := p.client.Do(req)
	if err != nil {
		return 0, 0, err
	}
	defer resp.Body.Close()
	var list struct{ Items []any }
	if resp.StatusCode == http.StatusOK {
		err = json.NewDecoder(resp.Body).Decode(&list)
	}
	return resp.StatusCode, len(list.Items), err
}
