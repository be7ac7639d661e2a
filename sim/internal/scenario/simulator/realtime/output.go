package realtime

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An output turns what an ordinary program prints into log lines of the trace. Without the hooks of the patched
// runtime, the output is also the only sign of a panic.
type output struct {
	env     *agent.Env
	partial []byte
	// last holds the output from the runtime's report of a crash on.
	last []byte
}

const (
	// recoveredPanic starts the message that controller-runtime and HandleCrash log.
	recoveredPanic = "Observed a panic"
	maxCrashReport = 8 << 10
)

// Write implements io.Writer.
func (o *output) Write(data []byte) (int, error) {
	o.partial = append(o.partial, data...)
	end := bytes.LastIndexByte(o.partial, '\n') + 1
	for line := range bytes.Lines(o.partial[:end]) {
		if bytes.HasPrefix(line, []byte("panic: ")) || bytes.HasPrefix(line, []byte("fatal error: ")) || o.last != nil && len(o.last) < maxCrashReport {
			o.last = append(o.last, line...)
		}
		if _, rest, found := strings.Cut(string(line), recoveredPanic); found {
			o.env.Note(protocol.SourceRecovered, "", "", panicValue(rest))
		}
		o.env.Print(line)
	}
	o.partial = o.partial[end:]
	return len(data), nil
}

// panicValue returns the value of a recovered panic, given the rest of its log line. Newer libraries log the value
// in a field, as JSON or as klog does.
func panicValue(rest string) string {
	for _, key := range []string{`"panic":`, "panic="} {
		_, field, _ := strings.Cut(rest, key)
		if quoted, err := strconv.QuotedPrefix(strings.TrimSpace(field)); err == nil {
			rest, _ = strconv.Unquote(quoted) // QuotedPrefix has checked the text
		}
	}
	return strings.Trim(rest, ": \n")
}

// crash returns the runtime's report of a crash, or "".
func (o *output) crash() string { return string(o.last) }
