package network

import (
	"crypto/tls"
	"encoding/json"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"strconv"
	"strings"
)

// A forwardingHandler serves clients that open their own connection to the API server, as they do
// for pod exec. It forwards each request to the engine like any other.
type forwardingHandler struct{ api http.RoundTripper }

// An execResult is the simulated API server's answer to a pod exec.
type execResult struct {
	Stdout   string `json:"stdout"`
	Stderr   string `json:"stderr"`
	ExitCode int    `json:"exitCode"`
}

// serveAPI makes the API server reachable on the pod's network.
func (n *Network) serveAPI(certificate tls.Certificate) {
	address := &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 443}
	api := &Listener{network: n, port: APIHost, address: address, conns: make(chan net.Conn), closed: make(chan struct{})}
	n.listeners[APIHost] = api
	s := http.Server{Handler: forwardingHandler{n.env.Transport()}, ErrorLog: log.New(io.Discard, "", 0)}
	settings := &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: []string{"http/1.1"}}
	go func() { _ = s.Serve(tls.NewListener(api, settings)) }() // runs until the process exits
}

// ServeHTTP implements http.Handler.
func (d forwardingHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, err := d.api.RoundTrip(r.Clone(r.Context()))
	if err != nil {
		panic(http.ErrAbortHandler) // break the connection
	}
	defer answer.Body.Close()
	respondWith := map[string]func(*upgradedConn, *execResult){"websocket": (*upgradedConn).webSocket, "spdy/3.1": (*upgradedConn).spdy}[strings.ToLower(r.Header.Get("Upgrade"))]
	if answer.StatusCode != http.StatusOK || respondWith == nil {
		maps.Copy(w.Header(), answer.Header)
		w.WriteHeader(answer.StatusCode)
		_, _ = io.Copy(w, answer.Body) // fails only if the client has disconnected
		return
	}
	var result execResult
	if err := json.NewDecoder(answer.Body).Decode(&result); err != nil {
		panic(http.ErrAbortHandler)
	}
	conn, buffer, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer conn.Close()
	respondWith(&upgradedConn{buffer, r}, &result)
}

// status returns the command's exit status as the metav1.Status that clients expect.
func (e *execResult) status() []byte {
	if e.ExitCode == 0 {
		return []byte(`{"metadata":{},"status":"Success"}`)
	}
	code := strconv.Itoa(e.ExitCode)
	return []byte(`{"metadata":{},"status":"Failure","reason":"NonZeroExitCode","message":"command terminated with exit code ` + code +
		`","details":{"causes":[{"reason":"ExitCode","message":"` + code + `"}]}}`)
}
