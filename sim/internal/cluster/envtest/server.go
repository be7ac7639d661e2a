package envtest

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// RunEtcd answers envtest's health checks until the process should exit. It stores nothing,
// because the simulated API server keeps its objects in memory.
func (a Assets) RunEtcd(ctx context.Context, args []string) error {
	value := parseFlags(args)["listen-client-urls"]
	address, err := url.Parse(value)
	if err != nil || address.Host == "" {
		return fmt.Errorf("--listen-client-urls: expected one URL, found %q", value)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/health", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, `{"health":"true"}`) })
	return a.serve(ctx, address.Hostname(), address.Port(), mux, nil)
}

// RunAPIServer serves the handler that newHandler returns until the process should exit. It
// uses the address and the certificate that envtest passes in args, and reports a warning for
// each flag that the suite added. newHandler may change the working directory.
func (a Assets) RunAPIServer(ctx context.Context, args []string, newHandler func() (http.Handler, error)) error {
	f := parseFlags(args)
	pair, err := tls.LoadX509KeyPair(filepath.Join(f["cert-dir"], "apiserver.crt"), filepath.Join(f["cert-dir"], "apiserver.key"))
	if err != nil {
		return fmt.Errorf("--cert-dir: expected the serving certificate that envtest generates: %w", err)
	}
	for _, name := range f.custom() {
		if err := a.Report(fmt.Sprintf("warning: the simulated API server ignores the flag --%s", name)); err != nil {
			return err
		}
	}
	handler, err := newHandler()
	if err != nil {
		return err
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
	return a.serve(ctx, cmp.Or(f["bind-address"], "127.0.0.1"), f["secure-port"], handler, config)
}

// serve serves HTTPS, or HTTP if config is nil. It returns when ctx is done, when the parent
// process exits, or when the assets are removed. envtest starts the binaries in their own
// process groups, so they would otherwise outlive a test that crashes.
func (a Assets) serve(ctx context.Context, host, port string, handler http.Handler, config *tls.Config) error {
	if host != "localhost" && !net.ParseIP(host).IsLoopback() {
		return fmt.Errorf("expected a loopback address, found %q: the simulated cluster does not authenticate its clients", host)
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(host, port))
	if err != nil {
		return err
	}
	server := &http.Server{Handler: handler, TLSConfig: config, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	defer server.Close()
	failed := make(chan error, 1)
	go func() {
		if config == nil {
			failed <- server.Serve(listener)
		} else {
			failed <- server.ServeTLS(listener, "", "")
		}
	}()
	parent := os.Getppid()
	poll := time.NewTicker(250 * time.Millisecond)
	defer poll.Stop()
	for {
		select {
		case err := <-failed:
			return err
		case <-ctx.Done():
			return nil
		case <-poll.C:
			if os.Getppid() != parent || !a.exist() {
				return nil
			}
		}
	}
}

func (a Assets) exist() bool { return userfile.Exists(string(a)) }
