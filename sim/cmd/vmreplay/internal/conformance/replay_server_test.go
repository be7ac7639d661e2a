//go:build conformance

package conformance

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// ownFlags say where a server listens, stores and logs, or have it contact other hosts. The real server does not take
// them from the suite. Each is a prefix.
var ownFlags = []string{
	"advertise-address", "audit-", "authentication-", "authorization-config", "authorization-webhook-", "bind-address", "cert-dir",
	"client-ca-file", "egress-", "encryption-", "etcd-", "insecure-", "log-", "oidc-", "secure-port", "service-account-key-file",
	"service-account-signing-", "tls-", "tracing-",
}

// startLike starts a real server with the flags and the version of a log's server. Its connections lead to egressSocket.
func startLike(t *testing.T, like requestlog.ServerStart, egressSocket string) referenceServer {
	t.Helper()
	own := realMinor(t)
	wanted := int(version.MustParseGeneric(like.Kubernetes).Minor())
	if wanted > own {
		t.Fatalf("expected kube-apiserver %s or later in KUBEBUILDER_ASSETS, found 1.%d: unset the variable, or record with --kubernetes 1.%d", like.Kubernetes, own, own)
	}
	env, config := start(t, func(env *envtest.Environment) {
		withoutCRDs(env)
		args := env.ControlPlane.APIServer.Configure()
		for _, name := range []string{"allow-privileged", "authorization-mode", "disable-admission-plugins"} {
			args.Disable(name) // envtest's defaults, which the suite may have removed
		}
		for name, values := range suiteFlags(t, like) {
			args.Set(name, values...)
		}
		args.Set("advertise-address", "192.0.2.1") // the address of the simulated server; nothing connects to it
		args.Set("egress-selector-config-file", writeTemporary(t, fmt.Appendf(nil, egressConfiguration, egressSocket)))
		if wanted < own {
			args.Set("emulated-version", like.Kubernetes)
		}
		if limit := wire.NormalizeFlags(like.EtcdArgs).Value("max-request-bytes"); limit != "" {
			env.ControlPlane.Etcd.Configure().Set("max-request-bytes", limit)
		}
	})
	awaitOwnConfigMaps(t, config)
	transports := map[string]http.RoundTripper{}
	return referenceServer{host: config.Host, isOlder: !kubeversion.Nearest(own).IsNewest(), as: func(user string, groups []string) http.RoundTripper {
		key := fmt.Sprint(user, groups)
		if transports[key] == nil {
			transports[key] = transportOf(t, env, user, groups)
		}
		return transports[key]
	}}
}

// awaitOwnConfigMaps waits for the ConfigMaps that a real server creates shortly after it is ready. The simulated server has
// them from its start, so an early watch would otherwise get their events only from the real one.
func awaitOwnConfigMaps(t *testing.T, config *rest.Config) {
	t.Helper()
	configMaps := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps(metav1.NamespaceSystem)
	for _, name := range []string{"extension-apiserver-authentication", "kube-apiserver-legacy-service-account-token-tracking"} {
		exists := func(ctx context.Context) (bool, error) {
			_, err := configMaps.Get(ctx, name, metav1.GetOptions{})
			return err == nil, client.IgnoreNotFound(err)
		}
		err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 30*time.Second, true, exists)
		if err != nil {
			t.Fatalf("expected the real server to create the ConfigMap %s, found: %v", name, err)
		}
	}
}

func transportOf(t *testing.T, env *envtest.Environment, user string, groups []string) http.RoundTripper {
	config := rest.AnonymousClientConfig(env.Config)
	if user != "" {
		added, err := env.AddUser(envtest.User{Name: user, Groups: groups}, nil)
		if err != nil {
			t.Fatal(err)
		}
		config = added.Config()
	}
	config.DisableCompression = true
	config.UserAgent = ""
	transport, err := rest.TransportFor(config)
	if err != nil {
		t.Fatal(err)
	}
	return transport
}

// suiteFlags returns the values of the suite's flags, with copies of the files that they name.
func suiteFlags(t *testing.T, like requestlog.ServerStart) map[string][]string {
	flags := map[string][]string{}
	for _, flag := range like.Flags {
		name, value, hasValue := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		if slices.ContainsFunc(ownFlags, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			continue
		}
		if content, isFile := like.Files[value]; isFile {
			value = writeTemporary(t, content)
		}
		if !hasValue {
			value = "true"
		}
		flags[name] = append(flags[name], value)
	}
	return flags
}

func writeTemporary(t *testing.T, content []byte) string {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// realMinor returns the minor version of the real server.
func realMinor(t *testing.T) int {
	out, err := exec.Command(launcher(t, "kube-apiserver"), "--version").Output()
	if err != nil {
		t.Fatalf("kube-apiserver --version: %v", err)
	}
	own, err := version.ParseGeneric(strings.TrimPrefix(strings.TrimSpace(string(out)), "Kubernetes "))
	if err != nil {
		t.Fatalf("kube-apiserver --version: %v", err)
	}
	return int(own.Minor())
}

// egressConfiguration makes kube-apiserver open every connection other than etcd's through a socket. Webhooks thus keep
// their URLs, and no address in a recorded object is ever dialed.
const egressConfiguration = `apiVersion: apiserver.k8s.io/v1beta1
kind: EgressSelectorConfiguration
egressSelections:
- {name: cluster, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: %[1]q}}}}
- {name: controlplane, connection: {proxyProtocol: HTTPConnect, transport: {uds: {udsName: %[1]q}}}}
`

// serveWebhooks serves the webhooks of a log on a socket until the test ends.
func serveWebhooks(t *testing.T, calls []*requestlog.LoggedWebhookCall) (_ *recordedWebhooks, socket string) {
	chain, key, err := cert.GenerateSelfSignedCertKey("localhost", []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback, net.IPv4zero}, nil)
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(chain, key)
	if err != nil {
		t.Fatal(err)
	}
	folder, err := os.MkdirTemp("", "egress") // the path of t.TempDir can be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(folder) })
	socket = filepath.Join(folder, "socket")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	webhooks := newRecordedWebhooks(calls, newIssuedValues(chain))
	server := &http.Server{Handler: webhooks, ErrorLog: log.New(io.Discard, "", 0)}
	go server.Serve(tls.NewListener(tunnelListener{listener}, &tls.Config{Certificates: []tls.Certificate{pair}}))
	t.Cleanup(func() { server.Close() })
	return webhooks, socket
}

// A tunnelListener accepts the CONNECT request that opens each connection, whatever its target.
type tunnelListener struct{ net.Listener }

func (l tunnelListener) Accept() (net.Conn, error) {
	connection, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	// After an error here, the TLS handshake fails. The client sends nothing more until it has the answer.
	http.ReadRequest(bufio.NewReader(connection))
	io.WriteString(connection, "HTTP/1.1 200 OK\r\n\r\n")
	return connection, nil
}
