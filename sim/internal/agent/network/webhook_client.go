package network

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// clientFor returns the API server's HTTP client for a request.
func (n *Network) clientFor(request *protocol.Letter) *http.Client {
	if self.ServesSuite {
		return n.suiteClient(request.Authorities, request.Header["Host"])
	}
	return n.client(request.Authorities)
}

// idleTimeout is how long client-go keeps an unused connection. The next connection verifies the certificate again.
const idleTimeout = 90 * time.Second

// suiteClient is like client, with ordinary TLS verification by the suite's clock. The certificate must be for serverName,
// or for the host of the URL if serverName is empty.
func (n *Network) suiteClient(authorities, serverName string) *http.Client {
	key := serverName + "\n" + authorities
	if n.clients[key] == nil {
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(authorities))
		settings := &tls.Config{RootCAs: roots, ServerName: serverName, InsecureSkipVerify: authorities == ""}
		n.clients[key] = &http.Client{
			Transport:     &http.Transport{DialContext: n.Dial, TLSClientConfig: settings, IdleConnTimeout: idleTimeout},
			CheckRedirect: leaveRedirectToCaller,
		}
	}
	return n.clients[key]
}

func leaveRedirectToCaller(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// client returns the API server's HTTP client for a CA bundle (PEM). An empty bundle accepts any
// certificate. As in a real API server, each bundle has its own connections, and an open connection
// survives a change of certificates.
func (n *Network) client(authorities string) *http.Client {
	if known := n.clients[authorities]; known != nil {
		return known
	}
	settings := &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{n.certificate}}
	if authorities != "" {
		settings.VerifyConnection = n.verify(authorities)
	}
	own := &http.Transport{DialContext: n.Dial, TLSClientConfig: settings}
	http2 := own.Clone()
	http2.Protocols = new(http.Protocols)
	http2.Protocols.SetHTTP2(true)
	http2.Protocols.SetUnencryptedHTTP2(true)
	n.clients[authorities] = &http.Client{
		Transport:     rpcTransport{own, http2},
		CheckRedirect: leaveRedirectToCaller,
	}
	return n.clients[authorities]
}

// verify returns a function that verifies the certificates that a program generated itself. The
// shared certificate is always accepted: it represents one issued by a tool such as cert-manager,
// which would also inject the CA bundle. Validity periods are ignored, because installations ship
// certificates and the run takes place in another year.
func (n *Network) verify(authorities string) func(tls.ConnectionState) error {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(authorities))
	return func(c tls.ConnectionState) error {
		chain := c.PeerCertificates
		if shared := n.certificate.Certificate; len(shared) > 0 && bytes.Equal(chain[0].Raw, shared[0]) {
			return nil
		}
		intermediates := x509.NewCertPool()
		for _, by := range chain[1:] {
			intermediates.AddCert(by)
		}
		_, err := chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates, DNSName: c.ServerName})
		if invalid := (x509.CertificateInvalidError{}); errors.As(err, &invalid) && invalid.Reason == x509.Expired {
			return nil
		}
		if err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: chain, Err: err}
		}
		return nil
	}
}
