package realtime

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

type notes struct {
	agent.Host
	all []string
}

func (n *notes) Note(source, op, _, text string) { n.all = append(n.all, source+"/"+op+"/"+text) }

func TestOutputShowsPanics(t *testing.T) {
	for name, c := range map[string]struct {
		writes      []string
		note, crash string
	}{
		"a line in two writes": {writes: []string{`{"level":"error",`, `"msg":"no route"}` + "\n"}, note: "log/error/no route"},
		"a recovered panic": {
			writes: []string{`{"level":"error","msg":"Observed a panic","panic":"nil map","stacktrace":"goroutine 1"}` + "\n"},
			note:   "recovered//nil map",
		},
		"a crash": {writes: []string{"starting\npanic: nil map\n\ngoroutine 1 [running]:\n"}, note: "log/info/starting", crash: "panic: nil map\n\ngoroutine 1 [running]:\n"},
	} {
		t.Run(name, func(t *testing.T) {
			host := &notes{}
			out := &output{env: agent.NewEnv("op", nil, false, host)}
			for _, text := range c.writes {
				fmt.Fprint(out, text)
			}
			if !slices.Contains(host.all, c.note) || out.crash() != c.crash {
				t.Errorf("want the note %q and the crash %q, found %q and %q", c.note, c.crash, host.all, out.crash())
			}
		})
	}
}
