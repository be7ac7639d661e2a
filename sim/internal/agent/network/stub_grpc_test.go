package network

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// A failure's status is in the header, which clients need in order to retry, and requests may be
// compressed.
func TestRPC(t *testing.T) {
	var received string
	same := func(text []byte) ([]byte, error) { return text, nil }
	findRPCMethod = func(string) *rpcMethod {
		return &rpcMethod{request: rpcCodec{toJSON: func(text []byte) ([]byte, error) { received = string(text); return text, nil }}, response: rpcCodec{fromJSON: same}}
	}
	defer func() { findRPCMethod = func(string) *rpcMethod { return nil } }()
	var packed bytes.Buffer
	by := gzip.NewWriter(&packed)
	_, _ = by.Write([]byte("hello"))
	by.Close()
	for sent, message := range map[string]string{"plain": "\x00\x00\x00\x00\x05hello", "compressed": string([]byte{1, 0, 0, 0, byte(packed.Len())}) + packed.String()} {
		for _, answer := range []fixedResponse{{200, "you"}, {503, "busy"}} {
			w := httptest.NewRecorder()
			request := httptest.NewRequest(http.MethodPost, "/shop.Disks/Find", bytes.NewReader([]byte(message)))
			request.Header.Set("Content-Type", "application/grpc")
			received = ""
			relay{&Network{env: agent.NewEnv("p", nil, false, fakeHost{fixedResponse: answer})}, "shop.svc:1"}.ServeHTTP(w, request)
			r := w.Result()
			found := r.Header.Get("Grpc-Status") + "|" + r.Trailer.Get("Grpc-Status") + "|" + w.Body.String()
			want := map[int]string{200: "|0|\x00\x00\x00\x00\x03you", 503: "14||"}[answer.status]
			if received != "hello" || found != want {
				t.Errorf("%s: want the request hello and the response %q, found %q and %q", sent, want, received, found)
			}
		}
	}
}
