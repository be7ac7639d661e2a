package network

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// stream passes the bytes of a connection to the engine, each burst as one request. opened is the response
// to ToConnect, which holds the server's greeting.
func (r relay) stream(conn net.Conn, opened *http.Response) {
	id := opened.Header.Get(protocol.StreamID)
	if opened.ContentLength == 0 { // the client speaks first, perhaps in TLS
		conn = r.acceptTLS(conn)
	}
	defer conn.Close()
	for answer := opened; answer.StatusCode == http.StatusOK; {
		if _, err := io.Copy(conn, answer.Body); err != nil || answer.Header.Get(protocol.StreamClosed) != "" {
			return
		}
		query := url.Values{protocol.StreamID: {id}}
		sent := readBurst(conn)
		if len(sent) == 0 {
			query.Set(protocol.StreamClosed, "true")
		}
		request := &http.Request{Method: protocol.MethodTCP, URL: &url.URL{Scheme: "tcp", Host: r.address, Path: "/", RawQuery: query.Encode()}, Body: io.NopCloser(bytes.NewReader(sent))}
		var err error
		if answer, err = r.network.env.Systems().RoundTrip(request.WithContext(context.Background())); err != nil || len(sent) == 0 {
			return
		}
	}
}

// readBurst returns all that the client writes at one virtual instant, however it is split into writes. It
// returns nothing if the client has closed the connection.
func readBurst(conn net.Conn) []byte {
	first := make([]byte, 1)
	if _, err := io.ReadFull(conn, first); err != nil {
		return nil
	}
	_ = conn.SetReadDeadline(time.Now().Add(time.Microsecond)) // fails only if the connection is closed
	rest, _ := io.ReadAll(conn)                                // ends with the deadline
	_ = conn.SetReadDeadline(time.Time{})
	return append(first, rest...)
}

// A handlerConn is the client's end of a connection to a Go handler.
type handlerConn struct {
	conn net.Conn

	mu     sync.Mutex
	output replyWriter
	closed bool
}

// exchange opens a connection to a handler, writes to it or closes it.
func (h *Handlers) exchange(serve func(net.Conn), call *protocol.HandlerCall) protocol.HandlerReply {
	h.mu.Lock()
	defer h.mu.Unlock()
	c := h.connections[call.Connection]
	if c == nil {
		here, there := net.Pipe()
		c = &handlerConn{conn: newBufferedConn(here)}
		h.connections[call.Connection] = c
		go c.receive()
		h.spawn(call.Application, func() { serve(there) })
	}
	if _, err := c.conn.Write(call.Body); err != nil || call.Close {
		c.conn.Close()
	}
	return protocol.HandlerReply{Status: http.StatusOK, Stream: true}
}

// receive reads what the handler writes, until it closes the connection or writes too much.
func (c *handlerConn) receive() {
	_, _ = io.Copy(c, c.conn) // any error ends the connection
	c.conn.Close()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
}

// Write implements io.Writer.
func (c *handlerConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.output.Write(b)
}

// collect moves what the handler has written into a reply.
func (c *handlerConn) collect(reply *protocol.HandlerReply) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.output.overflowed {
		reply.Failure = errReplyTooLarge.Error()
		return
	}
	reply.Body, reply.Closed, c.output.body = c.output.body, c.closed, nil
}
