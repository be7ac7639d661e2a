package bubble

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A recoveryLog is an engine that starts one process and records its recovered panics.
type recoveryLog struct {
	started bool
	values  []string
}

func (l *recoveryLog) Quiesced(_ time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	for _, a := range arrivals {
		if a.Source == protocol.SourceRecovered {
			l.values = append(l.values, a.Process+": "+a.Text)
		}
	}
	if l.started {
		return protocol.Turn{Done: true}
	}
	l.started = true
	return protocol.Turn{Actions: []protocol.Action{{Kind: protocol.Start, Process: "a"}}}
}

// The handler must have the signature of the program's version of apimachinery.
func TestRecoveredPanicIsReported(t *testing.T) {
	withContext := (*[]func(context.Context, any))(unsafe.Pointer(&panicHandlers))
	withoutContext := (*[]func(any))(unsafe.Pointer(&panicHandlers))
	defer func(before []func()) { panicHandlers = before }(panicHandlers)
	for name, version := range map[string]struct {
		install func()
		handle  func(value any)
	}{
		"0.30": {func() { *withoutContext = []func(any){func(any) {}} }, func(v any) { (*withoutContext)[1](v) }},
		"0.31": {func() { *withContext = []func(context.Context, any){func(context.Context, any) {}} }, func(v any) { (*withContext)[1](context.Background(), v) }},
	} {
		t.Run(name, func(t *testing.T) {
			version.install()
			ReportRecoveredPanics()
			engine := &recoveryLog{}
			Run(func(time.Time) protocol.Engine { return engine }, Options{T: t, Programs: map[string]agent.Program{"a": func(context.Context, *agent.Env) error {
				for _, value := range []any{http.ErrAbortHandler, "no oil", []int{1}} {
					version.handle(value)
				}
				return nil
			}}})
			if want := []string{"a: no oil", "a: [1]"}; !slices.Equal(engine.values, want) {
				t.Errorf("got %q, want %q", engine.values, want)
			}
		})
	}
}
