// Package httpapi adapts an engine.Server, which uses neither sockets nor goroutines, to ordinary HTTP clients: in memory as
// an http.RoundTripper, or over the network as an http.Handler. Requests are served one at a time, and watches are streamed.
package httpapi

import (
	"context"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A Handler serves requests immediately, without waiting for the simulation engine to schedule
// them. It is safe for concurrent use. While clients use it, call the server directly only within
// Locked.
type Handler struct {
	server engine.Server
	mu     sync.Mutex
}

var (
	_ http.Handler      = (*Handler)(nil)
	_ http.RoundTripper = (*Handler)(nil)
)

// New returns a Handler for a server.
func New(server engine.Server) *Handler { return &Handler{server: server} }

// Locked runs f while no request is served. Use it to read or change a server that clients are
// using.
func (h *Handler) Locked(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f()
}

// Unlocked releases the lock while f runs, so that other requests are served. Call it only while
// serving a request.
func (h *Handler) Unlocked(f func()) {
	h.mu.Unlock()
	defer h.mu.Lock()
	f()
}

// ServeHTTP implements http.Handler. A watch ends after its timeoutSeconds.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if seconds, err := strconv.Atoi(r.URL.Query().Get("timeoutSeconds")); err == nil && seconds > 0 {
		ctx, cancel := context.WithTimeout(r.Context(), time.Duration(seconds)*time.Second)
		defer cancel()
		r = r.WithContext(ctx)
	}
	response, err := h.RoundTrip(r)
	if err != nil {
		return // the client disconnected or sent an incomplete body
	}
	defer response.Body.Close()
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	flusher, buffer := http.NewResponseController(w), make([]byte, 32<<10)
	for err == nil {
		if response.ContentLength < 0 {
			_ = flusher.Flush() // if flushing fails, so does the next Write
		}
		var n int
		n, err = response.Body.Read(buffer)
		if _, failed := w.Write(buffer[:n]); failed != nil {
			return
		}
	}
}
