package agent

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// LogHandler returns a handler that writes the process's log to the trace. What a reconciler logs
// when it returns early is the best explanation of a dropped key. The attribute "key" names the
// queue key that a line is about. For libraries that use logr, pass
// logr.FromSlogHandler(env.LogHandler()).
func (e *Env) LogHandler() slog.Handler { return logHandler{env: e} }

type logHandler struct {
	env   *Env
	attrs []slog.Attr
	group string
}

// Enabled drops client-go's verbose levels, logr's V(3) and above. They describe informer activity
// that the trace already shows.
func (logHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.Level(-2) }

// Handle records a log line of the form "message name=value ..." in the trace.
func (h logHandler) Handle(_ context.Context, r slog.Record) error {
	attrs := h.attrs[:len(h.attrs):len(h.attrs)]
	r.Attrs(func(a slog.Attr) bool {
		attrs = append(attrs, a)
		return true
	})
	level, key := protocol.LevelInfo, ""
	var text, cause strings.Builder
	for _, a := range attrs {
		switch {
		case a.Key == "key":
			key = a.Value.String()
		case a.Key == "err" && r.Level >= slog.LevelError:
			fmt.Fprintf(&cause, ": %v", a.Value)
		case a.Key == "logger", a.Key == "reconcileID":
			// The logger's name adds nothing, and the reconcile ID is random.
		default:
			fmt.Fprintf(&text, " %s=%v", a.Key, a.Value)
		}
	}
	if r.Level >= slog.LevelError {
		level = protocol.LevelError
	}
	h.env.Note(protocol.SourceLog, level, key, r.Message+cause.String()+text.String())
	return nil
}

func (h logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	all := h.attrs[:len(h.attrs):len(h.attrs)]
	for _, a := range attrs {
		a.Key = h.group + a.Key
		all = append(all, a)
	}
	h.attrs = all
	return h
}

func (h logHandler) WithGroup(name string) slog.Handler {
	h.group += name + "."
	return h
}
