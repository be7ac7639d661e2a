package realtime

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"k8s.io/apimachinery/pkg/util/version"
	apimachineryversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/transport"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// StartOptions configure a new Plane.
type StartOptions struct {
	// Tunnel is the Unix socket through which the server makes every connection to a webhook, with HTTP CONNECT.
	Tunnel         string
	PodCertificate []byte
	// Admission lists the admission plugins to enable besides the default ones.
	Admission []string
	// ServiceAccounts makes the server reject a pod whose ServiceAccount is missing.
	ServiceAccounts bool
}

// admissionFlags returns the flags that select the admission plugins. As in the simulation, new nodes get no taint, and
// pods need a ServiceAccount only if the scenario says so.
func (o *StartOptions) admissionFlags() (disable, enable string) {
	if disable = "--disable-admission-plugins=TaintNodesByCondition"; !o.ServiceAccounts {
		disable += ",ServiceAccount"
	}
	return disable, "--enable-admission-plugins=" + strings.Join(o.Admission, ",")
}

const (
	// oldestServer is the first release that can stream a list to an operator, as the simulation does.
	oldestServer = "v1.31"
	// serverStartTimeout is generous, because a machine that builds an operator is slow.
	serverStartTimeout = 3 * time.Minute
	// startAttempts covers another program that takes a port between its choice and the server's start.
	startAttempts = 3
)

var errExited = errors.New("exited at its start")

// Start starts an empty etcd and a kube-apiserver on free ports of 127.0.0.1. The caller must stop them.
func (a Binaries) Start(ctx context.Context, o StartOptions) (p *Plane, err error) {
	ctx, cancel := context.WithTimeout(ctx, serverStartTimeout)
	defer cancel()
	for range startAttempts {
		p = &Plane{PodCertificate: o.PodCertificate, ServiceAccounts: o.ServiceAccounts}
		if err = a.start(ctx, p, &o); err == nil {
			return p, nil
		}
		if p.Stop(); !errors.Is(err, errExited) {
			break
		}
	}
	return nil, err
}

// Stop kills the servers and removes their files.
func (p *Plane) Stop() {
	for _, stop := range slices.Backward(p.stops) {
		stop()
	}
	p.stops = nil
}

func (a Binaries) start(ctx context.Context, p *Plane, o *StartOptions) error {
	dir, err := os.MkdirTemp("", "servers")
	if err != nil {
		return err
	}
	p.stops = append(p.stops, func() { os.RemoveAll(dir) })
	ports, err := freePorts(3)
	if err != nil {
		return err
	}
	if p.Transport, err = writeCredentials(dir, o.Tunnel); err != nil {
		return err
	}
	etcd := "http://127.0.0.1:" + ports[0]
	p.URL = "https://127.0.0.1:" + ports[2]
	exited := make(chan error, 2)
	disable, enable := o.admissionFlags()
	err = errors.Join(
		a.run(p, dir, exited, "etcd", "--data-dir=data", "--unsafe-no-fsync", "--log-level=error",
			"--listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls=http://127.0.0.1:"+ports[1]),
		a.run(p, dir, exited, "kube-apiserver", "--etcd-servers="+etcd, "--storage-media-type="+jsonType, "--etcd-compaction-interval=0",
			"--bind-address=127.0.0.1", "--secure-port="+ports[2], "--tls-cert-file=tls.crt", "--tls-private-key-file=tls.key",
			// The server refuses to advertise a loopback address. Nothing connects to this one, which is reserved for examples.
			"--advertise-address=192.0.2.1", "--service-cluster-ip-range=10.0.0.0/16", "--egress-selector-config-file=egress.json",
			"--token-auth-file=tokens", "--authorization-mode=RBAC", "--allow-privileged", "--feature-gates=WatchList=true", "--enable-priority-and-fairness=false",
			"--service-account-issuer=https://kubernetes.default.svc", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
			disable, enable),
	)
	if err != nil {
		return err
	}
	if err := p.awaitReady(ctx, exited); err != nil {
		return err
	}
	if v, err := version.ParseGeneric(p.Version); err == nil && v.Major() > 0 && v.LessThan(version.MustParseGeneric(oldestServer)) {
		return fmt.Errorf("expected kube-apiserver %s or later, found %s in %s; %s", oldestServer, p.Version, a, howToGetServers)
	}
	if p.Etcd, err = clientv3.New(clientv3.Config{Endpoints: []string{etcd}, Logger: zap.NewNop()}); err == nil {
		p.stops = append(p.stops, func() { p.Etcd.Close() })
	}
	return err
}

// run starts a server in dir. If the server exits, exited gets its last words.
func (a Binaries) run(p *Plane, dir string, exited chan<- error, name string, args ...string) error {
	log, err := os.Create(filepath.Join(dir, name+".log"))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(filepath.Join(string(a), name), args...)
	// The environment is the server's own, so it finds no kubeconfig and no proxy. It has a short life, and memory to spare.
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, []string{"GOGC=400", "SSL_CERT_FILE=tls.crt"}, log, log
	cmd.SysProcAttr = proctree.DiesWithParent()
	cmd.SysProcAttr.Setpgid = true // Ctrl-C is for vmreplay, which ends the servers
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting %s: %w; %s", name, err, howToGetServers)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = cmd.Wait()                       // ProcessState also describes an exit with status 0
		output, _ := os.ReadFile(log.Name()) // the status is reported even without output
		lines := strings.Split(strings.TrimSpace(string(output)), "\n")
		exited <- fmt.Errorf("%s %w (%s): %s\nIf the program is at fault: %s", cmd.Path, errExited, cmd.ProcessState, cmp.Or(lines[len(lines)-1], "it printed nothing"), howToGetServers)
	}()
	p.stops = append(p.stops, func() {
		_ = cmd.Process.Kill() // fails if the server has exited
		<-done
	})
	return nil
}

// awaitReady waits until the server has created its default objects, and reads its version.
func (p *Plane) awaitReady(ctx context.Context, exited <-chan error) error {
	get := func(path string, into any) bool {
		resp, err := p.Do(ctx, http.MethodGet, path, nil, nil)
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusOK && (into == nil || json.NewDecoder(resp.Body).Decode(into) == nil)
	}
	var info apimachineryversion.Info
	for !get("/readyz", nil) || !get("/api/v1/namespaces/default/services/kubernetes", nil) || !get("/version", &info) {
		select {
		case err := <-exited:
			return err
		case <-ctx.Done():
			return fmt.Errorf("kube-apiserver did not become ready: %w", ctx.Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
	p.Version = info.GitVersion
	return nil
}

func freePorts(n int) (ports []string, _ error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close() // held until all are chosen, so that they differ
		_, port, _ := net.SplitHostPort(l.Addr().String())
		ports = append(ports, port)
	}
	return ports, nil
}

// writeCredentials writes the server's files, and returns the administrator's transport.
func writeCredentials(dir, tunnel string) (http.RoundTripper, error) {
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	if err != nil {
		return nil, err
	}
	accounts, err := keyutil.MakeEllipticPrivateKeyPEM()
	if err != nil {
		return nil, err
	}
	token := rand.Text()
	through := fmt.Sprintf(`{"proxyProtocol": "HTTPConnect", "transport": {"uds": {"udsName": %q}}}`, tunnel)
	for name, content := range map[string][]byte{
		"tls.crt": certificate, "tls.key": key, "accounts.key": accounts, "tokens": []byte(token + ",admin,admin,system:masters\n"),
		"egress.json": fmt.Appendf(nil, `{"apiVersion": "apiserver.k8s.io/v1beta1", "kind": "EgressSelectorConfiguration",
			"egressSelections": [{"name": "cluster", "connection": %s}, {"name": "controlplane", "connection": %[1]s}]}`, through),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return nil, err
		}
	}
	noProxy := http.ProxyURL(nil)
	return transport.New(&transport.Config{BearerToken: token, TLS: transport.TLSConfig{CAData: certificate}, Proxy: noProxy, DisableCompression: true})
}
