package agent

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A noteRecorder records the log lines of a process.
type noteRecorder struct {
	Host
	lines []string
}

func (n *noteRecorder) Note(_, op, key, text string) { n.lines = append(n.lines, op+"|"+key+"|"+text) }

// For every logger, Print keeps the log lines and drops stack traces and the fields that differ
// between runs.
func TestPrinter(t *testing.T) {
	tests := []struct {
		name, printed string
		want          []string
	}{
		{"plain text", "starting\nready\n", []string{"info||starting", "info||ready"}},
		{"klog", "E0102 10:11:12.123456       1 leaderelection.go:257] lost the lease\n", []string{"error||lost the lease"}},
		{"zap console", "2026-01-01T00:00:00Z\tINFO\tsetup\tstarting\t{\"n\": 1}\n", []string{"info||setup: starting n=1"}},
		{"zap console in colour", "2026-01-01T00:00:00Z\t\x1b[31mERROR\x1b[0m\tfailed\n", []string{"error||failed"}},
		{"another escape sequence", "a\x1b[2Kb\x1b[", []string{"info||a\x1b[2Kb\x1b["}},
		{
			"zap JSON",
			`{"level":"error","ts":"2026-01-01T00:00:00Z","msg":"failed","error":"no pod","namespace":"default","name":"one","size":1,"object":{"b":1,"a":2},"reconcileID":"1"}`,
			[]string{`error|default/one|failed: no pod object={"b":1,"a":2} size=1`},
		},
		{"a name that is not a string", `{"msg":"x","name":1}`, []string{"info||x"}},
		{"truncated JSON", `{"msg":"x`, []string{`info||{"msg":"x`}},
		{"a stack", "panic: boom\n\ngoroutine 1 [running]:\nmain.f(0x1)\n\t/main.go:1 +0x1\n", []string{"info||panic: boom"}},
		{"a very long line", strings.Repeat("x ", 1<<20), []string{"info||" + strings.Repeat("x ", 1<<15) + "... (2097152 bytes)"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			n := &noteRecorder{}
			NewEnv("p", nil, false, n).Print([]byte(test.printed))
			if diff := cmp.Diff(test.want, n.lines); diff != "" {
				t.Errorf("the notes differ (-want +got):\n%s", diff)
			}
		})
	}
}
