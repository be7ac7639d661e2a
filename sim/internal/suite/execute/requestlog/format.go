// Package requestlog records what the API server of one envtest.Environment is asked and what it answers, in the order in
// which the server handles the requests. Package conformance sends such a log to a real kube-apiserver.
//
// A log is a gzip stream of gob values: one ServerStart, and then entries. Only the same checkout reads a log, so the
// format may change.
package requestlog

import (
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
)

// Extension ends the name of each log.
const Extension = ".requests"

// A ServerStart says how the suite has started the server.
type ServerStart struct {
	// Suite is the folder of the test binary's package.
	Suite string
	// Kubernetes is the version that the server emulates, such as "1.34".
	Kubernetes string
	// Flags has the form of wire.ServerFlags, and Files holds the files that the flags name.
	Flags []string
	Files map[string][]byte
	// EtcdArgs are the flags of the server's etcd.
	EtcdArgs []string
	// HasFakes reports that fakes have written to the server, which the log does not show.
	HasFakes bool
}

// A LoggedRequest is a request with its response.
type LoggedRequest struct {
	// Number counts the requests of the log from 1.
	Number       int
	Method, Path string
	Header       map[string]string
	Body         []byte

	Status         int
	ResponseHeader map[string]string
	Response       []byte
	// IsWatch reports that the response is a stream of LoggedWatchEvents.
	IsWatch bool
}

// A LoggedWebhookCall is a call of an admission or conversion webhook.
type LoggedWebhookCall struct {
	// Request is the Number of the request that has caused the call, or 0 for a conversion for a watch.
	Request        int
	URL            string
	Review, Answer []byte
	// Error is set instead of Answer if the call has failed.
	Error string
}

// A LoggedWatchEvent is a watch event. It follows the request that has caused it.
type LoggedWatchEvent struct {
	// Number counts the events of the log from 1, and Watch is the Number of the watch's request.
	Number, Watch int
	Type          string
	// Key is the object's "namespace/name" or "name".
	Key string
	// Frame is the encoded event. It is nil if the watch has ended before the delivery.
	Frame []byte
}

// A LogTotals says what a log leaves out.
type LogTotals struct {
	// Repeated counts the reads that equal an earlier one, with no write in between.
	Repeated int
	// BeyondLimit counts the requests after the log was full.
	BeyondLimit int
}

// A LogEntry has one of its fields set.
type LogEntry struct {
	Request *LoggedRequest
	Event   *LoggedWatchEvent
	// ClosedWatch is the Number of a watch that the client has closed.
	ClosedWatch int

	// Read moves the following fields to other places of the RequestLog.
	Call     *LoggedWebhookCall
	Delivery *LoggedWatchEvent
	Totals   *LogTotals
}

// A RequestLog is the content of a file.
type RequestLog struct {
	ServerStart
	// Entries has the requests, the events and the ends of watches.
	Entries []LogEntry
	Calls   []*LoggedWebhookCall
	// Totals is nil if the run was killed, so that the end of the log is missing.
	Totals *LogTotals
}

// Read reads a log.
func Read(path string) (*RequestLog, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	log, err := decode(file)
	if err != nil {
		return nil, fmt.Errorf("%s: expected a log of requests in this checkout's format, so record the suite again: %w", path, err)
	}
	return log, nil
}

func decode(compressed io.Reader) (*RequestLog, error) {
	stream, err := gzip.NewReader(compressed)
	if err != nil {
		return nil, err
	}
	decoder := gob.NewDecoder(stream)
	log := &RequestLog{}
	if err := decoder.Decode(&log.ServerStart); err != nil {
		return nil, err
	}
	events := map[int]*LoggedWatchEvent{}
	for {
		var entry LogEntry
		err := decoder.Decode(&entry)
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return log, nil
		case err != nil:
			return nil, err
		case entry.Totals != nil:
			log.Totals = entry.Totals
		case entry.Call != nil:
			log.Calls = append(log.Calls, entry.Call)
		case entry.Delivery != nil:
			events[entry.Delivery.Number].Frame = entry.Delivery.Frame
		case entry.Event != nil:
			events[entry.Event.Number] = entry.Event
			log.Entries = append(log.Entries, entry)
		default:
			log.Entries = append(log.Entries, entry)
		}
	}
}
