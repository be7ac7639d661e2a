package requestlog

import (
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// EnvFolder names the folder for the logs of all environments: see docs/contributing/testing.md.
const EnvFolder = "VMREPLAY_RECORD_REQUESTS"

// A log is full after maxRequests, or after maxBytes before compression. The comparison holds a whole log in memory.
const (
	maxRequests = 20_000
	maxBytes    = 256 << 20
)

// A LogWriter writes the log of one server. A nil LogWriter records nothing.
type LogWriter struct {
	file    *os.File
	stream  *gzip.Writer
	encoder *gob.Encoder
	// err is the first error of a write.
	err                    error
	size, requests, events int
	totals                 LogTotals
	// isServing makes entries wait in held, so that the events of a request follow the request.
	isServing bool
	held      []LogEntry
	// calls holds the webhook calls of the request that is being served.
	calls []*LoggedWebhookCall
}

// Create starts a log in the folder that EnvFolder names. It returns nil if that variable is not set.
func Create(start ServerStart) (*LogWriter, error) {
	folder := os.Getenv(EnvFolder)
	if folder == "" {
		return nil, nil
	}
	if !filepath.IsAbs(folder) {
		return nil, fmt.Errorf("%s: expected an absolute path, because each suite runs in its own folder, found %q", EnvFolder, folder)
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, fmt.Errorf("%s: %w", EnvFolder, err)
	}
	suite, err := filepath.Abs(start.Suite)
	if err != nil {
		return nil, err
	}
	start.Suite = suite
	file, err := os.CreateTemp(folder, filepath.Base(suite)+"-*"+Extension)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", EnvFolder, err)
	}
	w := &LogWriter{file: file}
	w.stream, _ = gzip.NewWriterLevel(file, gzip.BestSpeed) // fails only for an unknown level
	w.encoder = gob.NewEncoder(w.stream)
	w.err = errors.Join(w.encoder.Encode(start), w.stream.Flush())
	return w, nil
}

func (w *LogWriter) write(entry LogEntry) {
	switch {
	case w.isServing:
		w.held = append(w.held, entry)
	case w.err == nil:
		w.err = w.encoder.Encode(entry)
	}
}

func (w *LogWriter) writeHeld() {
	for _, entry := range w.held {
		w.write(entry)
	}
	w.held = nil
}

func (w *LogWriter) isFull() bool { return w.requests >= maxRequests || w.size >= maxBytes }

// hasEnded reports whether a request was left out, after which events would have no cause in the log.
func (w *LogWriter) hasEnded() bool { return w.totals.BeyondLimit > 0 }

// Close completes the log.
func (w *LogWriter) Close() error {
	if w == nil {
		return nil
	}
	w.write(LogEntry{Totals: &w.totals})
	if err := errors.Join(w.err, w.stream.Close(), w.file.Close()); err != nil {
		return fmt.Errorf("%s: %w", EnvFolder, err)
	}
	return nil
}
