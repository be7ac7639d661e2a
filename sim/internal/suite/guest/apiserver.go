package guest

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// An apiServer is the front of one simulated kube-apiserver. It checks certificates, and passes requests to the engine.
type apiServer struct {
	cluster string
	engine  http.RoundTripper
	actors  actors
	loops   *loops
	origins *origins // nil in a plain run
	server  *http.Server
	serving *x509.Certificate
	// clientCAs verify the certificates of users.
	clientCAs *x509.CertPool
	// clients caches shortcut by TLS configuration.
	clients map[*tls.Config]http.RoundTripper
}

// listen serves HTTPS in the in-memory network, with the certificates that the flags name.
func (s *apiServer) listen(address string, args []string) error {
	dir := flagValue(args, "cert-dir")
	pair, err := tls.LoadX509KeyPair(
		cmp.Or(flagValue(args, "tls-cert-file"), filepath.Join(dir, "apiserver.crt")),
		cmp.Or(flagValue(args, "tls-private-key-file"), filepath.Join(dir, "apiserver.key")))
	if err == nil {
		s.serving, err = x509.ParseCertificate(pair.Certificate[0])
	}
	if err != nil {
		return fmt.Errorf("the serving certificate of kube-apiserver: %w", err)
	}
	s.clientCAs, s.clients = x509.NewCertPool(), map[*tls.Config]http.RoundTripper{}
	if file := flagValue(args, "client-ca-file"); file != "" {
		bundle, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("--client-ca-file: %w", err)
		}
		s.clientCAs.AppendCertsFromPEM(bundle)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	s.server = &http.Server{
		Handler: s, ErrorLog: log.New(io.Discard, "", 0),
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequestClientCert},
	}
	go func() { _ = s.server.ServeTLS(l, "", "") }() // ends with Close
	return nil
}

// maxCached bounds the caches of this package that have an entry for each client or goroutine.
const maxCached = 4096

// shortcut returns a RoundTripper that saves the cost of TLS and HTTP/2, and keeps a request on its sender's goroutine.
// It returns nil if the request goes through a proxy or would fail, so that the client sees what it normally would.
func (s *apiServer) shortcut(t *http.Transport, r *http.Request) http.RoundTripper {
	if t.Proxy != nil {
		if proxy, err := t.Proxy(r); proxy != nil || err != nil {
			return nil
		}
	}
	known, ok := s.clients[t.TLSClientConfig]
	if !ok && t.TLSClientConfig != nil {
		if len(s.clients) > maxCached {
			clear(s.clients)
		}
		known = s.handshake(t.TLSClientConfig, r.URL.Hostname())
		s.clients[t.TLSClientConfig] = known
	}
	return known
}

// handshake makes the checks of both sides of a TLS handshake. It returns nil if one fails.
func (s *apiServer) handshake(config *tls.Config, host string) http.RoundTripper {
	if !config.InsecureSkipVerify {
		if _, err := s.serving.Verify(x509.VerifyOptions{Roots: config.RootCAs, DNSName: cmp.Or(config.ServerName, host)}); err != nil {
			return nil
		}
	}
	own := &tls.Certificate{}
	if config.GetClientCertificate != nil {
		var err error
		if own, err = config.GetClientCertificate(&tls.CertificateRequestInfo{}); err != nil {
			return nil
		}
	} else if len(config.Certificates) > 0 {
		own = &config.Certificates[0]
	}
	if len(own.Certificate) == 0 {
		return &client{server: s}
	}
	user, err := x509.ParseCertificate(own.Certificate[0])
	if err != nil || !s.trusts(user) {
		return nil
	}
	return &client{s, user}
}

func (s *apiServer) trusts(user *x509.Certificate) bool {
	_, err := user.Verify(x509.VerifyOptions{Roots: s.clientCAs, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	return err == nil
}

const unauthorized = `{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"Unauthorized","reason":"Unauthorized","code":401}`

// ServeHTTP serves the requests that take no shortcut.
func (s *apiServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := &client{server: s}
	if chain := r.TLS.PeerCertificates; len(chain) > 0 {
		if c.user = chain[0]; !s.trusts(c.user) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = io.WriteString(w, unauthorized) // fails only if the client has disconnected
			return
		}
	}
	answer, err := c.RoundTrip(r)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer answer.Body.Close()
	maps.Copy(w.Header(), answer.Header)
	w.WriteHeader(answer.StatusCode)
	for buffer := make([]byte, 32<<10); err == nil; { // a watch must deliver each event at once
		var n int
		if err = http.NewResponseController(w).Flush(); err == nil {
			n, err = answer.Body.Read(buffer)
		}
		_, _ = w.Write(buffer[:n]) // the next Flush has the same error
	}
}

// A client sends the requests of one user to the engine.
type client struct {
	server *apiServer
	user   *x509.Certificate // nil for a token, and for an anonymous client
}

func (c *client) RoundTrip(original *http.Request) (*http.Response, error) {
	if original.Context().Err() != nil {
		return nil, context.Cause(original.Context())
	}
	r := *original
	r.Header = make(http.Header, len(original.Header)+4)
	maps.Copy(r.Header, original.Header)
	r.Header.Del(wire.HeaderUser)
	r.Header.Del(wire.HeaderGroup)
	if c.user != nil {
		r.Header[wire.HeaderUser], r.Header[wire.HeaderGroup] = []string{c.user.Subject.CommonName}, c.user.Subject.Organization
	}
	actor := c.server.actors.current()
	r.Header[wire.HeaderCluster], r.Header[wire.HeaderActor] = []string{c.server.cluster}, []string{actor}
	if c.server.origins != nil {
		r.Header[wire.HeaderOrigin] = []string{c.server.origins.current()}
	}
	answer, err := c.server.engine.RoundTrip(&r)
	if err != nil {
		return nil, err
	}
	if answer.Header[wire.HeaderChanged] != nil {
		delete(answer.Header, wire.HeaderChanged)
		c.server.loops.observeWrite(original, actor)
	}
	answer.Request, answer.Status = original, strconv.Itoa(answer.StatusCode)+" "+answer.Status
	return answer, nil
}
