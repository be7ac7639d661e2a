package network

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An rpcMethod is a gRPC method whose message types are linked into the program.
type rpcMethod struct {
	clientStreams, serverStreams bool // whether the requests or the responses are streamed
	request, response            rpcCodec
}

// An rpcCodec converts one message type between protobuf and the JSON that scenarios use.
type rpcCodec struct{ fromJSON, toJSON func([]byte) ([]byte, error) }

// findRPCMethod looks up a method by its path. For source trees that use gRPC, an extra file is
// injected into this package and sets it: see sim/internal/build/binding/rpctypes.go.txt.
var findRPCMethod = func(string) *rpcMethod { return nil }

// gRPC status codes.
const (
	rpcOK            = 0
	rpcUnimplemented = 12
	rpcInternal      = 13
	rpcUnavailable   = 14
)

// rpcCodes maps HTTP statuses to gRPC codes, as gateways do.
var rpcCodes = map[int]int{
	200: rpcOK, 400: 3, 401: 16, 403: 7, 404: 5, 409: 6, 412: 9, 429: 8, 499: 1, 500: rpcInternal, 501: rpcUnimplemented, 503: rpcUnavailable, 504: 4,
}

func rpcCode(status int) int {
	if status < http.StatusMultipleChoices {
		return rpcOK
	}
	return cmp.Or(rpcCodes[status], rpcInternal)
}

func (r relay) serveRPC(w http.ResponseWriter, request *http.Request) {
	w.Header().Set("Content-Type", "application/grpc")
	var replies bytes.Buffer
	code, text := r.rpc(&replies, request)
	if code == rpcOK { // gRPC clients retry a failure only if its status is in the header, not in a trailer.
		w.Header().Set("Trailer", "Grpc-Status, Grpc-Message")
		_, _ = w.Write(replies.Bytes()) // fails only if the client has disconnected
	}
	w.Header().Set("Grpc-Status", strconv.Itoa(code))
	w.Header().Set("Grpc-Message", url.PathEscape(text))
}

func (r relay) rpc(to *bytes.Buffer, request *http.Request) (code int, text string) {
	method := findRPCMethod(request.URL.Path)
	if method == nil || method.clientStreams {
		return rpcUnimplemented, "no scenario can answer calls whose types the program does not have, or that take many messages"
	}
	message, err := readMessage(request.Body)
	if err != nil {
		return rpcInternal, "expected a message, plain or compressed with gzip: " + err.Error()
	}
	content, err := method.request.toJSON(message)
	if err != nil {
		return rpcInternal, err.Error()
	}
	forward := request.Clone(request.Context())
	forward.Method, forward.Body = protocol.MethodRPC, io.NopCloser(strings.NewReader(string(content)))
	answer, err := r.network.env.Systems().RoundTrip(forward)
	if err != nil {
		return rpcUnavailable, err.Error()
	}
	defer answer.Body.Close()
	if content, err = io.ReadAll(answer.Body); err != nil {
		return rpcUnavailable, err.Error()
	}
	if code := rpcCode(answer.StatusCode); code != rpcOK {
		return code, string(content)
	}
	for _, one := range method.messages(content) {
		reply, err := method.response.fromJSON(one)
		if err != nil {
			return rpcInternal, "the scenario's answer does not fit " + request.URL.Path + ": " + err.Error()
		}
		to.Write(frameMessage(reply))
	}
	return rpcOK, ""
}

// frameMessage adds gRPC's prefix to a message: a compression flag and the length.
func frameMessage(message []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
}

// readMessage reads the next gRPC message and decompresses it if necessary.
func readMessage(sent io.Reader) ([]byte, error) {
	prefix := make([]byte, 5)
	if _, err := io.ReadFull(sent, prefix); err != nil {
		return nil, err
	}
	sent = io.LimitReader(sent, int64(binary.BigEndian.Uint32(prefix[1:])))
	if prefix[0] == 0 {
		return io.ReadAll(sent)
	}
	plain, err := gzip.NewReader(sent)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(plain)
}

// messages splits a stub's answer into messages. For a server-streaming method, each item of a list
// is one message.
func (r *rpcMethod) messages(answer []byte) (all []json.RawMessage) {
	if r.serverStreams && json.Unmarshal(answer, &all) == nil {
		return all
	}
	if len(answer) == 0 {
		answer = []byte("{}")
	}
	return []json.RawMessage{answer}
}
