package network

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An rpcTransport sends requests to the program's own servers. It converts a MethodRPC request, as
// a relay produces it, back into a gRPC call. A streaming response must be finite.
type rpcTransport struct{ http, http2 http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (c rpcTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != protocol.MethodRPC {
		return c.http.RoundTrip(r)
	}
	status, answer, err := c.call(r)
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(bytes.NewReader(answer))}, nil
}

func (c rpcTransport) call(r *http.Request) (status int, answer []byte, err error) {
	method := findRPCMethod(r.URL.Path)
	if method == nil || method.clientStreams {
		return http.StatusNotImplemented, []byte("the program does not have the types of " + r.URL.Path), nil
	}
	content, err := io.ReadAll(r.Body)
	if err == nil {
		content, err = method.request.fromJSON(content)
	}
	if err != nil {
		return 0, nil, err
	}
	request := r.Clone(r.Context())
	request.Method, request.Header = http.MethodPost, http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
	request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(frameMessage(content))), int64(len(content)+5)
	resp, err := c.http2.RoundTrip(request)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	all, err := method.replies(resp.Body)
	if err != nil {
		return 0, nil, err
	}
	end := resp.Trailer
	if end.Get("Grpc-Status") == "" { // a response without messages has its status in the header
		end = resp.Header
	}
	code, err := strconv.Atoi(end.Get("Grpc-Status"))
	if err != nil {
		return 0, nil, fmt.Errorf("expected an answer of gRPC, found %s", resp.Status)
	}
	if code != rpcOK {
		text, _ := url.PathUnescape(end.Get("Grpc-Message")) // an invalid message counts as empty
		return httpStatus(code), []byte(text), nil
	}
	if method.serverStreams || len(all) == 0 {
		answer, err = json.Marshal(all)
		return http.StatusOK, answer, err
	}
	return http.StatusOK, all[0], nil
}

// replies reads all messages of a response and converts them to JSON.
func (r *rpcMethod) replies(sent io.Reader) (all []json.RawMessage, err error) {
	for {
		message, err := readMessage(sent)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err == nil {
			message, err = r.response.toJSON(message)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, message)
	}
}

// httpStatus is the inverse of rpcCode.
func httpStatus(code int) int {
	for status, same := range rpcCodes {
		if same == code {
			return status
		}
	}
	return http.StatusInternalServerError
}
