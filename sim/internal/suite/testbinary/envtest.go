package testbinary

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/network"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/queues"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// serverHook replaces the start of etcd and of kube-apiserver. All other code of envtest runs as usual, so its
// certificates, users and kubeconfigs are real. stop returns false if the process has not ended within envtest's timeout.
//
//go:linkname serverHook sigs.k8s.io/controller-runtime/pkg/internal/testing/process.vmreplayStart
var serverHook func(path string, address url.URL, args []string) (stop func(timeout time.Duration) bool, err error)

//go:linkname portsAreFree sigs.k8s.io/controller-runtime/pkg/internal/testing/addr.vmreplayPortsAreFree
var portsAreFree bool

//go:linkname validityMargin sigs.k8s.io/controller-runtime/pkg/internal/testing/certs.vmreplayMargin
var validityMargin time.Duration

// existingClusterHook is called for an Environment that asks for an existing cluster, with the address of that
// cluster. Unless it returns nil, the Environment starts servers after all, and passes their kubeconfig to the result.
//
//go:linkname existingClusterHook sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayExistingCluster
var existingClusterHook func(host string) (started func(kubeconfig []byte))

//go:linkname routeHook net/http.vmreplayRoute
var routeHook func(*http.Transport, *http.Request) http.RoundTripper

// startTime is how long a real kube-apiserver takes to start.
const startTime = 2 * time.Second

// A controlPlane stands in for the processes that envtest starts.
type controlPlane struct {
	host    *host
	loops   *queues.LoopWatch
	servers map[string]*apiServer // by port
	assets  *assets
	etcds   *etcds
	network *network.LoopbackNetwork
	// tempDir is the run's own temporary folder.
	tempDir string
}

// installEnvtest also lets requests for the address runner out of the simulation.
func installEnvtest(h *host, n *network.LoopbackNetwork, l *queues.LoopWatch, runner string) {
	c := &controlPlane{host: h, loops: l, servers: map[string]*apiServer{}, assets: installAssets(), etcds: newEtcds(h), network: n}
	c.tempDir = os.TempDir()
	serverHook, existingClusterHook, portsAreFree = c.start, c.replaceExisting, true
	dial := network.DialHook
	network.DialHook = func(ctx context.Context, kind, address string) (net.Conn, error) {
		if c.etcds.byURL["http://"+address] != nil {
			h.Remark(wire.DirectEtcd, "")
		}
		return dial(ctx, kind, address)
	}
	validityMargin = 4 * 365 * 24 * time.Hour // started programs check certificates against the real clock
	decoded := crdCache{}
	decodeHook = func(document []byte, crd any, decode func() error) error {
		return decoded.decode(h.crds, document, crd, decode)
	}
	routeHook = func(t *http.Transport, r *http.Request) http.RoundTripper {
		if patched.Goroutine() == 0 || r.URL == nil {
			return nil
		}
		if runner != "" && r.URL.Host == runner {
			// The wait for another process must take no virtual time, or the run would depend on the machine.
			for r.Method == http.MethodGet && h.tell(wire.GuestEvent{Await: r.URL.Path}) != nil {
			}
			return h.Systems()
		}
		if s := c.serverAt(r.URL); s != nil {
			return s.route(t, r)
		}
		return nil
	}
}

func (c *controlPlane) serverAt(u *url.URL) *apiServer {
	if u.Scheme != "https" || !network.IsLocal(u.Hostname()) {
		return nil
	}
	return c.servers[u.Port()]
}

func (c *controlPlane) start(path string, address url.URL, args []string) (stop func(timeout time.Duration) bool, err error) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	flags := wire.NormalizeFlags(args)
	etcdURL, _, _ := strings.Cut(flags.Value("etcd-servers"), ",") // several URLs lead to one cluster
	if etcdURL == "" {
		address.Path = ""
		stopEtcd := c.etcds.start(address.String(), args)
		return func(time.Duration) bool {
			stopEtcd()
			return true
		}, nil
	}
	time.Sleep(startTime)
	storage := c.etcds.at(etcdURL)
	starting := &wire.Server{
		Cluster: storage.cluster, Address: address.Host, Change: wire.APIServerStarts, Args: args, Flags: flags, Files: flags.ReadFiles(),
		EtcdArgs: storage.args, Binary: path, DownloadVersion: c.assets.downloadVersion(),
	}
	if err := c.host.tell(wire.GuestEvent{Server: starting}); err != nil {
		return nil, err
	}
	stopping := newShutdown(c.host, starting)
	s := &apiServer{address: address.Host, engine: c.host.Transport(), actors: stacks.ActorCache{}, loops: c.loops, origins: c.host.origins, probeStops: c.host.probeStops}
	if err := s.listen(flags); err != nil {
		return nil, err
	}
	c.servers[address.Port()] = s
	return func(timeout time.Duration) bool {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		hasEnded := stopping.wait(timeout, s.stopListening)
		delete(c.servers, address.Port())
		s.server.Close()
		stopping.finish()
		return hasEnded
	}, nil
}

// replaceExisting implements existingClusterHook. It accepts only one of the suite's own listeners: the API server of another
// Environment, or a proxy or a mock.
func (c *controlPlane) replaceExisting(host string) func(kubeconfig []byte) {
	if c.isOwnListener(host) {
		return nil
	}
	c.host.Remark(wire.ExistingCluster, "")
	return func(kubeconfig []byte) { exportKubeconfig(c.tempDir, kubeconfig) }
}

// isOwnListener reports whether the Host of a rest.Config leads to a listener of the suite.
func (c *controlPlane) isOwnListener(host string) bool {
	u, err := url.Parse(host)
	if err != nil || !network.IsLocal(u.Hostname()) {
		return false
	}
	port, err := strconv.Atoi(u.Port())
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	return err == nil && c.network.Open[port]
}

// exportKubeconfig serves a suite for an existing cluster that also loads its configuration itself, or runs kubectl. dir
// is a folder of the run's own.
func exportKubeconfig(dir string, kubeconfig []byte) {
	if path := filepath.Join(dir, "kubeconfig"); os.WriteFile(path, kubeconfig, 0o600) == nil {
		os.Setenv("KUBECONFIG", path)
	}
}
