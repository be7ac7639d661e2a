package realtime

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// A tunnel is the API server's only way out. It leads the address of a Service to the pod that serves it, so webhook
// configurations stay as the operator wrote them. It refuses every other address.
type tunnel struct {
	listener net.Listener
	server   *http.Server
	serves   atomic.Pointer[realRun]
	// lastCall is when the API server last sent something to a webhook, in Unix nanoseconds.
	lastCall atomic.Int64
}

func openTunnel() (*tunnel, error) {
	listener, err := net.Listen("unix", "@vmreplay-"+rand.Text()) // an abstract socket leaves no file, and has no limit on its path
	if err != nil {
		return nil, err
	}
	t := &tunnel{listener: listener}
	t.server = &http.Server{Handler: t, ReadHeaderTimeout: time.Minute}
	go t.server.Serve(listener) //nolint:errcheck // it ends when the tunnel is closed
	return t, nil
}

func (t *tunnel) address() string { return t.listener.Addr().String() }

func (t *tunnel) close() { t.server.Close() }

// ServeHTTP answers a CONNECT request.
func (t *tunnel) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	pod, err := t.serves.Load().dial(req)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer pod.Close()
	server, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer server.Close()
	fmt.Fprint(server, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(pod, io.TeeReader(server, t)) // either side ends the connection
		pod.Close()
	}()
	_, _ = io.Copy(server, pod)
}

// Write notes that the API server has sent something.
func (t *tunnel) Write(data []byte) (int, error) {
	t.lastCall.Store(time.Now().UnixNano())
	return len(data), nil
}

var errNoPod = errors.New("no pod serves this address")

// dial connects to the pod behind the address of a request, which is that of a Service. r may be nil.
func (r *realRun) dial(req *http.Request) (net.Conn, error) {
	host, port, err := net.SplitHostPort(req.RequestURI)
	if r == nil || err != nil {
		return nil, errNoPod
	}
	resp, err := r.plane.Do(req.Context(), http.MethodGet, "/api/v1/services", nil, nil)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	var services corev1.ServiceList
	if err := json.NewDecoder(resp.Body).Decode(&services); err != nil {
		return nil, err
	}
	for _, s := range services.Items {
		if s.Spec.ClusterIP == host {
			host = s.Name + "." + s.Namespace + ".svc"
		}
	}
	for name, program := range r.cluster.Programs {
		target, _ := strconv.Atoi(program.Pod.Services[net.JoinHostPort(host, port)]) // 0 if the pod is not behind the Service
		if p := r.process(name); target != 0 && p != nil && p.sandbox.Load() != nil {
			if conn, err := p.sandbox.Load().Dial(target); err == nil {
				return conn, nil
			}
		}
	}
	return nil, errNoPod
}
