package ipc

import (
	"bytes"
	"maps"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// echo sends a frame through a wire that is connected to itself.
func echo(tb testing.TB, w *Wire, f *Frame) *Frame {
	if err := w.Send(f); err != nil {
		tb.Fatal(err)
	}
	received, err := w.Receive()
	if err != nil {
		tb.Fatal(err)
	}
	return received
}

func TestChangedHeaderDoesNotReachLaterFrames(t *testing.T) {
	var pipe bytes.Buffer
	w := NewWire(&pipe, &pipe)
	sent := map[string]string{"Accept": "application/json", "Empty": ""}
	for i := range 3 {
		received := echo(t, w, &Frame{Post: &protocol.Letter{Header: sent}}).Post.Header
		if !maps.Equal(received, sent) {
			t.Fatalf("frame %d: expected %v, found %v", i, sent, received)
		}
		received["Accept"] = "changed"
	}
}

func TestHeaderCacheIsBounded(t *testing.T) {
	const capacity = 4
	var pipe bytes.Buffer
	w := NewWire(&pipe, &pipe)
	value := strings.Repeat("x", maxCachedHeaderBytes/capacity)
	for i := range 3 * capacity {
		echo(t, w, &Frame{Post: &protocol.Letter{Header: map[string]string{strconv.Itoa(i): value}}})
	}
	if n := len(w.headers.byEncoding); n > capacity {
		t.Errorf("expected at most %d headers, found %d", capacity, n)
	}
}

// BenchmarkFramesOfRequest encodes and decodes a suite's get and its response.
func BenchmarkFramesOfRequest(b *testing.B) {
	request := protocol.Arrival{Kind: protocol.Request, Process: "suite", Method: "GET", Path: "/api/v1/namespaces/default/pods/web", Header: map[string]string{
		"Accept":           "application/json",
		"User-Agent":       "controller.test/v0.0.0",
		"Vmreplay-Actor":   "test",
		"Vmreplay-Cluster": "http://127.0.0.1:20001",
		"X-Remote-Group":   "system:masters",
		"X-Remote-User":    "admin",
	}}
	response := protocol.Action{Kind: protocol.Respond, Status: 200, Header: map[string]string{"Content-Type": "application/json"}, Body: make([]byte, 1000)}
	ask := &Frame{Ask: &Query{Points: []QuiescentPoint{{Arrivals: []protocol.Arrival{request}}, {Now: 1}}}}
	turn := &Frame{Turn: &protocol.Turn{Actions: []protocol.Action{response}}}
	var pipe bytes.Buffer
	w := NewWire(&pipe, &pipe)
	b.ReportAllocs()
	for b.Loop() {
		echo(b, w, ask)
		echo(b, w, turn)
	}
}
