package network

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A relay is the server end of a connection that the program dialed itself, as gRPC clients do. It
// forwards requests to the scenario's stub for that address.
type relay struct {
	network *Network
	address string
}

// dialStub connects to an address that is not one of the program's own listeners.
func (n *Network) dialStub(ctx context.Context, kind, address string) (net.Conn, error) {
	if n.recordProbe(ctx, address) {
		return nil, RefusedError(kind)
	}
	protocolPath := "/"
	switch {
	case goroutine.CalledBy("google.golang.org/grpc"):
		protocolPath = "/grpc"
	case goroutine.CalledBy(redisClients...):
		protocolPath = "/redis"
	}
	opened, err := n.connect(ctx, address, protocolPath)
	if err != nil {
		return nil, err
	}
	here, there := pipe()
	if opened.Header.Get(protocol.StreamID) != "" {
		go relay{n, address}.stream(there, opened)
	} else {
		go relay{n, address}.serve(there)
	}
	return here, nil
}

// connect returns an error unless the scenario has a stub or an application at the address.
func (n *Network) connect(ctx context.Context, address, protocolPath string) (*http.Response, error) {
	r := &http.Request{Method: protocol.ToConnect, URL: &url.URL{Scheme: "tcp", Host: address, Path: protocolPath}}
	answer, err := n.env.Systems().RoundTrip(r.WithContext(ctx))
	if err == nil && answer.StatusCode != http.StatusOK {
		err = RefusedError("tcp")
	}
	return answer, err
}

// acceptTLS waits for the client's first byte, and returns a connection that terminates TLS if that byte
// starts a handshake.
func (r relay) acceptTLS(conn net.Conn) net.Conn {
	read := bufio.NewReader(conn)
	const handshake = 22
	if first, err := read.Peek(1); err != nil || first[0] != handshake {
		return &peekedConn{conn, read}
	}
	return tls.Server(&peekedConn{conn, read}, &tls.Config{GetCertificate: r.certificate, NextProtos: []string{"h2", "http/1.1"}})
}

// serve serves HTTP/1, HTTP/2 or the Redis protocol on conn, over TLS if the client starts a
// handshake.
func (r relay) serve(conn net.Conn) {
	conn = r.acceptTLS(conn)
	read := bufio.NewReader(conn)
	first, err := read.Peek(1)
	if err != nil {
		conn.Close()
		return
	}
	switch {
	case first[0] == '*':
		r.serveRedis(conn, read)
		return
	case first[0] < 'A' || first[0] > 'Z':
		// This log line can enter the ID of a finding, so its text must not change.
		r.network.env.Note(protocol.SourceLog, protocol.LevelError, "", r.address+" was asked in a language that no story answers: HTTP, gRPC, Redis' protocol and database/sql are known")
		conn.Close()
		return
	}
	s := http.Server{Handler: r, ErrorLog: log.New(io.Discard, "", 0), Protocols: new(http.Protocols)}
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetHTTP2(true)
	s.Protocols.SetUnencryptedHTTP2(true)
	_ = s.Serve(&singleConnListener{&peekedConn{conn, read}}) // returns at once; the connection is served in the background
}

// certificate issues a certificate for the name that the client expects, signed by the shared
// certificate, which all parties trust.
func (r relay) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	own := r.network.certificate
	issuer, err := x509.ParseCertificate(own.Certificate[0])
	if err != nil {
		return nil, err
	}
	host, _, _ := strings.Cut(r.address, ":")
	template := &x509.Certificate{SerialNumber: big.NewInt(2), DNSNames: []string{host}, NotBefore: time.Unix(0, 0), NotAfter: issuer.NotAfter}
	if hello.ServerName != "" {
		template.DNSNames = []string{hello.ServerName}
	}
	if ip := net.ParseIP(host); ip != nil {
		template.IPAddresses = []net.IP{ip}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer, issuer.PublicKey, own.PrivateKey)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: own.PrivateKey}, err
}

// ServeHTTP implements http.Handler.
func (r relay) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	request.URL.Scheme, request.URL.Host = "http", r.address
	if request.TLS != nil {
		request.URL.Scheme = "https"
	}
	if strings.HasPrefix(request.Header.Get("Content-Type"), "application/grpc") {
		r.serveRPC(w, request)
		return
	}
	forwardingHandler{r.network.env.Systems()}.ServeHTTP(w, request)
}

// A peekedConn is a connection whose first bytes have been read into a buffer.
type peekedConn struct {
	net.Conn
	all io.Reader
}

func (b *peekedConn) Read(p []byte) (int, error) { return b.all.Read(p) }

// A singleConnListener is a listener that accepts one existing connection.
type singleConnListener struct{ conn net.Conn }

// Accept implements net.Listener.
func (s *singleConnListener) Accept() (conn net.Conn, err error) {
	if s.conn == nil {
		return nil, net.ErrClosed
	}
	conn, s.conn = s.conn, nil
	return conn, nil
}

// Close implements net.Listener.
func (s *singleConnListener) Close() error { return nil }

// Addr implements net.Listener.
func (s *singleConnListener) Addr() net.Addr { return &net.TCPAddr{} }
