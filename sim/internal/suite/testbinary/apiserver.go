package testbinary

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

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/queues"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An apiServer is the front of one simulated kube-apiserver. It checks certificates, and passes requests to the engine.
type apiServer struct {
	address    string // wire.Server.Address
	engine     http.RoundTripper
	actors     stacks.ActorCache
	loops      *queues.LoopWatch
	origins    *origins    // nil in a plain run
	probeStops *probeStops // nil unless the run has a probe
	server     *http.Server
	serving    *x509.Certificate
	// clientCAs verify the certificates of users.
	clientCAs *x509.CertPool
	// clients caches shortcut by TLS configuration.
	clients map[*tls.Config]http.RoundTripper
	// hasServedConnection reports that some request has taken no shortcut.
	hasServedConnection bool
}

// listen serves HTTPS in the in-memory network, with the certificates that the flags name.
func (s *apiServer) listen(flags wire.ServerFlags) error {
	dir := flags.Value("cert-dir")
	pair, err := tls.LoadX509KeyPair(
		cmp.Or(flags.Value("tls-cert-file"), filepath.Join(dir, "apiserver.crt")),
		cmp.Or(flags.Value("tls-private-key-file"), filepath.Join(dir, "apiserver.key")))
	if err == nil {
		s.serving, err = x509.ParseCertificate(pair.Certificate[0])
	}
	if err != nil {
		return fmt.Errorf("the serving certificate of kube-apiserver: %w", err)
	}
	s.clientCAs, s.clients = x509.NewCertPool(), map[*tls.Config]http.RoundTripper{}
	if file := flags.Value("client-ca-file"); file != "" {
		bundle, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("--client-ca-file: %w", err)
		}
		s.clientCAs.AppendCertsFromPEM(bundle)
	}
	l, err := net.Listen("tcp", s.address)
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

// stopListening refuses further requests over connections, and lets the open watches go on. The engine refuses the requests that
// take the shortcut.
func (s *apiServer) stopListening() {
	if !s.hasServedConnection {
		return
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	_ = s.server.Shutdown(ended) // the error says that a watch is still open
}

func (s *apiServer) trusts(user *x509.Certificate) bool {
	_, err := user.Verify(x509.VerifyOptions{Roots: s.clientCAs, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	return err == nil
}

const unauthorized = `{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":"Unauthorized","reason":"Unauthorized","code":401}`

// ServeHTTP serves the requests that take no shortcut.
func (s *apiServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.hasServedConnection = true
	c := &client{server: s}
	if chain := r.TLS.PeerCertificates; len(chain) > 0 {
		c.user = chain[0]
		if !s.trusts(c.user) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = io.WriteString(w, unauthorized) // fails only if the client has disconnected
			return
		}
	}
	var next http.RoundTripper = c
	if r.Header[wire.HeaderActor] == nil { // the sender is a proxy or a started program
		next = &labeller{server: s, next: c}
	}
	answer, err := next.RoundTrip(r)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer answer.Body.Close()
	maps.Copy(w.Header(), answer.Header)
	w.WriteHeader(answer.StatusCode)
	for buffer := make([]byte, 32<<10); err == nil; { // a watch must deliver each event at once
		var n int
		err = http.NewResponseController(w).Flush()
		if err == nil {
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

// RoundTrip changes the header of the request, which is a labeller's copy or has come over a connection.
func (c *client) RoundTrip(r *http.Request) (*http.Response, error) {
	r.Header.Del(wire.HeaderUser)
	r.Header.Del(wire.HeaderGroup)
	if c.user != nil {
		r.Header[wire.HeaderUser] = []string{c.user.Subject.CommonName}
		r.Header[wire.HeaderGroup] = c.user.Subject.Organization
	}
	r.Header[wire.HeaderServer] = []string{c.server.address}
	labelShortWatch(r)
	answer, err := c.server.engine.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	answer.Status = strconv.Itoa(answer.StatusCode) + " " + answer.Status
	return answer, nil
}

// A labeller adds to a request what only the sender's goroutine knows: its actor, and in a search its origin.
type labeller struct {
	server *apiServer
	next   http.RoundTripper
}

func (l *labeller) RoundTrip(original *http.Request) (*http.Response, error) {
	if original.Context().Err() != nil {
		return nil, context.Cause(original.Context())
	}
	r := *original
	r.Header = make(http.Header, len(original.Header)+4)
	maps.Copy(r.Header, original.Header)
	actor := l.server.actors.Current()
	l.server.probeStops.beforeRequest(original, actor)
	r.Header[wire.HeaderActor] = []string{actor}
	if l.server.origins != nil {
		r.Header[wire.HeaderOrigin] = []string{l.server.origins.current()}
	}
	answer, err := l.next.RoundTrip(&r)
	if err != nil {
		return nil, err
	}
	if answer.Header[wire.HeaderChanged] != nil {
		delete(answer.Header, wire.HeaderChanged)
		l.server.loops.ObserveWrite(original, actor)
	}
	answer.Request = original
	return answer, nil
}
