package command

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
)

// liveWait is how long a request for a newer page is held open before the browser must ask again.
const liveWait = 20 * time.Second

// A board holds the current page and lets requests wait for the next one.
type board struct {
	versions []string

	mu      sync.Mutex
	runs    []page.Run
	text    []byte
	version int
	changed chan struct{} // closed when there is a newer page
}

// put replaces the page with new results.
func (b *board) put(runs []page.Run) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.runs = runs
	return b.write("")
}

// problem shows an error above the previous results.
func (b *board) problem(text string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.write(text); err != nil {
		b.text = []byte(err.Error())
	}
}

func (b *board) write(problem string) error {
	var out bytes.Buffer
	live := fmt.Sprintf("/live?seen=%d", b.version+1)
	if err := page.Write(&out, b.runs, page.Options{Versions: b.versions, Live: live, Problem: problem}); err != nil {
		return err
	}
	b.version++
	b.text = out.Bytes()
	if b.changed != nil {
		close(b.changed)
	}
	b.changed = make(chan struct{})
	return nil
}

func (b *board) now() (text []byte, version int, changed <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text, b.version, b.changed
}

// handler serves the page only to requests whose Host header is the listening address, which blocks
// DNS rebinding.
func (b *board) handler(address string) http.Handler {
	_, port, _ := net.SplitHostPort(address)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		text, _, _ := b.now()
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		_, _ = w.Write(text) // a write error only means that the client has gone
	})
	mux.HandleFunc("GET /live", b.live)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host != address && r.Host != "localhost:"+port {
			http.Error(w, "expected the host "+address, http.StatusMisdirectedRequest)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// live responds with 205 as soon as there is a newer page than the one seen, or with 204 after
// liveWait.
func (b *board) live(w http.ResponseWriter, r *http.Request) {
	seen, err := strconv.Atoi(r.URL.Query().Get("seen"))
	if err != nil {
		http.Error(w, "expected seen=N", http.StatusBadRequest)
		return
	}
	_, version, changed := b.now()
	if version == seen {
		select {
		case <-changed:
		case <-time.After(liveWait):
			w.WriteHeader(http.StatusNoContent)
			return
		case <-r.Context().Done():
			return
		}
	}
	w.WriteHeader(http.StatusResetContent)
}
