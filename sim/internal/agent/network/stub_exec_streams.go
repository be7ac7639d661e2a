package network

import (
	"bufio"
	"bytes"
	"compress/zlib"
	"crypto/sha1"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// An upgradedConn is a pod exec connection that has switched from HTTP to WebSocket or SPDY. It
// carries the command's output and exit status as separate streams. The client's input is read and
// discarded.
type upgradedConn struct {
	*bufio.ReadWriter
	request *http.Request
}

// put writes b and ignores errors. The next read detects a client that has disconnected.
func (u *upgradedConn) put(b []byte) { _, _ = u.Write(b) }

// switchProtocols accepts the upgrade.
func (u *upgradedConn) switchProtocols(header string) {
	fmt.Fprintf(u, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: %s\r\n%s\r\n\r\n", u.request.Header.Get("Upgrade"), header)
}

// webSocket sends the result as WebSocket frames, whose first byte is the stream number.
func (u *upgradedConn) webSocket(result *execResult) {
	read := make(chan struct{})
	go func() {
		defer close(read)
		_, _ = io.Copy(io.Discard, u.Reader)
	}()
	key := sha1.Sum([]byte(u.request.Header.Get("Sec-Websocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) // RFC 6455, 4.2.2
	protocol, _, _ := strings.Cut(u.request.Header.Get("Sec-Websocket-Protocol"), ",")
	u.switchProtocols("Sec-WebSocket-Accept: " + base64.StdEncoding.EncodeToString(key[:]) + "\r\nSec-WebSocket-Protocol: " + protocol)
	for i, text := range [][]byte{[]byte(result.Stdout), []byte(result.Stderr), result.status()} {
		if len(text) > 0 {
			u.put(binary.BigEndian.AppendUint64([]byte{0x82, 127}, uint64(len(text)+1)))
			u.put(append([]byte{byte(i + 1)}, text...))
		}
	}
	u.put([]byte{0x88, 2, 0x03, 0xe8}) // normal closure
	u.Flush()
	<-read
}

// Types of SPDY's control frames.
const (
	synStream = 1
	synReply  = 2
	ping      = 6
)

// spdy sends the result on the streams that the client opens. A header of each stream names its
// type.
func (u *upgradedConn) spdy(result *execResult) {
	u.switchProtocols("X-Stream-Protocol-Version: v4.channel.k8s.io")
	u.Flush()
	query := u.request.URL.Query()
	output := map[string][]byte{"error": result.status()}
	wanted := 1
	for name, text := range map[string]string{"stdin": "", "stdout": result.Stdout, "stderr": result.Stderr} {
		if query.Get(name) == "true" || query.Get(name) == "1" {
			output[name] = []byte(text)
			wanted++
		}
	}
	streams := map[string]uint32{}
	headers := newSPDYHeaders()
	for {
		head := make([]byte, 8)
		if _, err := io.ReadFull(u, head); err != nil {
			return // the client has closed the connection
		}
		body := make([]byte, binary.BigEndian.Uint32(head[4:])&0xffffff)
		if _, err := io.ReadFull(u, body); err != nil {
			return
		}
		switch control := head[0]&0x80 != 0; {
		case control && head[3] == ping:
			u.put(append(head, body...))
		case control && head[3] == synStream && len(body) > 10:
			id := binary.BigEndian.Uint32(body)
			streams[headers.read(body[10:])["streamtype"]] = id
			reply := append(binary.BigEndian.AppendUint32(nil, id), headers.none()...)
			u.put(binary.BigEndian.AppendUint32([]byte{0x80, 3, 0, synReply}, uint32(len(reply))))
			u.put(reply)
			if len(streams) == wanted {
				u.end(streams, output)
			}
		}
		u.Flush()
	}
}

// end writes each stream's output as a single, final frame.
func (u *upgradedConn) end(streams map[string]uint32, output map[string][]byte) {
	for _, name := range []string{"stdout", "stderr", "error"} {
		if id, open := streams[name]; open {
			u.put(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, id), 1<<24|uint32(len(output[name]))))
			u.put(output[name])
		}
	}
}

// spdyHeaders compresses and decompresses the header blocks of one connection, which share a zlib
// stream.
type spdyHeaders struct {
	in, out bytes.Buffer
	reader  io.ReadCloser
	writer  *zlib.Writer
}

func newSPDYHeaders() *spdyHeaders {
	h := &spdyHeaders{}
	h.writer, _ = zlib.NewWriterLevelDict(&h.out, zlib.BestSpeed, dictionary()) // fails only for an invalid level
	return h
}

// none returns an empty header block.
func (h *spdyHeaders) none() []byte {
	h.out.Reset()
	_, _ = h.writer.Write(make([]byte, 4)) // writing to memory cannot fail
	h.writer.Flush()
	return h.out.Bytes()
}

func (h *spdyHeaders) read(block []byte) map[string]string {
	h.in.Write(block)
	if h.reader == nil {
		reader, err := zlib.NewReaderDict(&h.in, dictionary())
		if err != nil {
			return nil
		}
		h.reader = reader
	}
	number := func() uint32 {
		var n [4]byte
		_, _ = io.ReadFull(h.reader, n[:])
		return binary.BigEndian.Uint32(n[:])
	}
	text := func() string {
		b := make([]byte, min(number(), 1<<16))
		_, _ = io.ReadFull(h.reader, b)
		return string(b)
	}
	all := map[string]string{}
	for range min(number(), 100) {
		name := text()
		all[name] = text()
	}
	return all
}

// dictionary returns the initial zlib dictionary for headers (SPDY/3, 2.6.10.1).
func dictionary() []byte {
	var b []byte
	for word := range strings.FieldsSeq(`options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges
		age allow authorization cache-control connection content-base content-encoding content-language content-length content-location
		content-md5 content-range content-type date etag expect expires from host if-match if-modified-since if-none-match if-range
		if-unmodified-since last-modified location max-forwards pragma proxy-authenticate proxy-authorization range referer retry-after
		server te trailer transfer-encoding upgrade user-agent vary via warning www-authenticate method get status 200_OK version HTTP/1.1
		url public set-cookie keep-alive origin`) {
		b = binary.BigEndian.AppendUint32(b, uint32(len(word)))
		b = append(b, strings.ReplaceAll(word, "_", " ")...)
	}
	return append(b, "100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505"+
		"203 Non-Authoritative Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidden404 Not Found"+
		"500 Internal Server Error501 Not Implemented503 Service Unavailable"+
		"Jan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMT"+
		"chunked,text/html,image/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,text/javascript,"+
		"publicprivatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0."...)
}
