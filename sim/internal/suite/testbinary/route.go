package testbinary

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptrace"
	"reflect"
	"runtime"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// route returns the RoundTripper for a request to this server, or nil to leave the request to its Transport. A client must
// see what it normally would, so only a request for which the Transport makes no difference takes the shortcut. A check for leaked
// goroutines sees those of every connection.
func (s *apiServer) route(t *http.Transport, r *http.Request) http.RoundTripper {
	switch {
	case r.Header[wire.HeaderActor] != nil: // the labeller below has passed the request on
		return nil
	case usesProxy(t, r) || !isValidHeader(r.Header):
		return nil
	}
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if mayCheckLeaks() || needsConnection(t) || tracesConnection(httptrace.ContextClientTrace(r.Context())) {
		return &labeller{server: s, next: t}
	}
	return s.shortcut(t.TLSClientConfig, r.URL.Hostname())
}

func usesProxy(t *http.Transport, r *http.Request) bool {
	if t.Proxy == nil {
		return false
	}
	proxy, err := t.Proxy(r)
	return proxy != nil || err != nil
}

// isValidHeader applies the rules of RFC 9110 for the names and values of fields.
func isValidHeader(header http.Header) bool {
	endsName := func(c rune) bool { return c <= ' ' || c > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, c) }
	isControl := func(c rune) bool {
		isASCIIControl := c < ' ' || c == 0x7f
		return isASCIIControl && c != '\t'
	}
	for name, values := range header {
		if name == "" || strings.ContainsFunc(name, endsName) {
			return false
		}
		for _, value := range values {
			if strings.ContainsFunc(value, isControl) {
				return false
			}
		}
	}
	return true
}

// needsConnection reports whether a Transport has code or a limit of the user's that acts on its connections.
func needsConnection(t *http.Transport) bool {
	//nolint:staticcheck // the deprecated dialers still work
	if t.Dial != nil || t.DialTLS != nil || t.DialTLSContext != nil || t.ResponseHeaderTimeout != 0 {
		return true
	}
	if c := t.TLSClientConfig; c != nil {
		restrictsHandshake := c.VerifyConnection != nil || c.VerifyPeerCertificate != nil || c.MaxVersion != 0
		if restrictsHandshake {
			return true
		}
	}
	if t.DialContext == nil {
		return false
	}
	const plainDialer = "net.(*Dialer).DialContext-fm" // what client-go uses without rest.Config.Dial
	return runtime.FuncForPC(reflect.ValueOf(t.DialContext).Pointer()).Name() != plainDialer
}

// tracesConnection reports whether a trace, which may be nil, has a hook that only a connection calls. client-go traces the
// name lookups of every request, but envtest's addresses need none.
func tracesConnection(t *httptrace.ClientTrace) bool {
	if t == nil {
		return false
	}
	tracesDial := t.GetConn != nil || t.GotConn != nil || t.ConnectStart != nil || t.ConnectDone != nil
	tracesHandshake := t.TLSHandshakeStart != nil || t.TLSHandshakeDone != nil
	tracesExchange := t.WroteHeaderField != nil || t.WroteHeaders != nil || t.WroteRequest != nil || t.GotFirstResponseByte != nil
	return tracesDial || tracesHandshake || tracesExchange
}

// shortcut returns a RoundTripper that saves the cost of TLS and HTTP/2, and keeps a request on its sender's goroutine.
// It returns nil if the handshake would fail.
func (s *apiServer) shortcut(config *tls.Config, host string) http.RoundTripper {
	known, ok := s.clients[config]
	if ok || config == nil {
		return known
	}
	if len(s.clients) > stacks.MaxCached {
		clear(s.clients)
	}
	if c := s.handshake(config, host); c != nil {
		known = &labeller{server: s, next: c}
	}
	s.clients[config] = known
	return known
}

// handshake makes the checks of both sides of a TLS handshake. It returns nil if one fails.
func (s *apiServer) handshake(config *tls.Config, host string) *client {
	if !config.InsecureSkipVerify {
		if _, err := s.serving.Verify(x509.VerifyOptions{Roots: config.RootCAs, DNSName: cmp.Or(config.ServerName, host)}); err != nil {
			return nil
		}
	}
	own := &tls.Certificate{}
	if config.GetClientCertificate != nil {
		var err error
		patched.AsSuite(func() { own, err = config.GetClientCertificate(&tls.CertificateRequestInfo{}) })
		if err != nil {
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
