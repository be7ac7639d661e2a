package network

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A fixedRPCServer gives every gRPC call the same response, and records the request.
type fixedRPCServer struct {
	header, trailer http.Header
	messages        []string
	received        string
}

func (s *fixedRPCServer) RoundTrip(r *http.Request) (*http.Response, error) {
	message, err := readMessage(r.Body)
	s.received = fmt.Sprintf("%s %s %s", r.Method, r.Header.Get("Content-Type"), message)
	var body bytes.Buffer
	for _, m := range s.messages {
		body.Write(frameMessage([]byte(m)))
	}
	return &http.Response{Status: "200 OK", Header: s.header, Trailer: s.trailer, Body: io.NopCloser(&body)}, err
}

// A call from another program reaches the program's own server as gRPC, and its answer returns as JSON.
func TestCallsToOwnRPCServer(t *testing.T) {
	codec := rpcCodec{
		fromJSON: func(text []byte) ([]byte, error) { return bytes.Trim(text, `"`), nil },
		toJSON:   func(message []byte) ([]byte, error) { return fmt.Appendf(nil, "%q", message), nil },
	}
	methods := map[string]*rpcMethod{
		"/shop.Disks/Find": {request: codec, response: codec},
		"/shop.Disks/List": {request: codec, response: codec, serverStreams: true},
	}
	original := findRPCMethod
	findRPCMethod = func(path string) *rpcMethod { return methods[path] }
	defer func() { findRPCMethod = original }()

	ok := http.Header{"Grpc-Status": {"0"}}
	for name, test := range map[string]struct {
		path   string
		server fixedRPCServer
		want   string
	}{
		"one message":   {"/shop.Disks/Find", fixedRPCServer{trailer: ok, messages: []string{"a"}}, `200 "a"`},
		"a stream":      {"/shop.Disks/List", fixedRPCServer{trailer: ok, messages: []string{"a", "b"}}, `200 ["a","b"]`},
		"a failure":     {"/shop.Disks/Find", fixedRPCServer{header: http.Header{"Grpc-Status": {"5"}, "Grpc-Message": {"no%20disk"}}}, "404 no disk"},
		"no status":     {"/shop.Disks/Find", fixedRPCServer{}, "expected an answer of gRPC, found 200 OK"},
		"unknown types": {"/shop.Nets/Find", fixedRPCServer{}, "501 the program does not have the types of /shop.Nets/Find"},
	} {
		t.Run(name, func(t *testing.T) {
			resp, err := rpcTransport{http2: &test.server}.RoundTrip(httptest.NewRequest(protocol.MethodRPC, test.path, strings.NewReader(`"hello"`)))
			got := fmt.Sprint(err)
			if err == nil {
				defer resp.Body.Close()
				body, _ := io.ReadAll(resp.Body)
				got = fmt.Sprintf("%d %s", resp.StatusCode, body)
			}
			if got != test.want {
				t.Errorf("want %q, got %q", test.want, got)
			}
			if want := "POST application/grpc hello"; methods[test.path] != nil && test.server.received != want {
				t.Errorf("want the request %q, got %q", want, test.server.received)
			}
		})
	}
}
