package simulator

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestPanicExitOfChildProcess(t *testing.T) {
	const stack = "goroutine 7 [running]:\nmain.main()"
	for text, want := range map[string][2]string{
		"the process ended: exit status 2\npanic: no oil\n\n" + stack:                      {"no oil", stack},
		"the process ended: exit status 2\nfatal error: concurrent map writes\n\n" + stack: {"concurrent map writes", stack},
		"the process ended: exit status 1\nunable to start manager":                        {},
	} {
		if e := panicExit(engine.Stop{Text: text}, 0); [2]string{e.Value, e.Stack} != want {
			t.Errorf("%q: got the value %q and the stack %q, want %q", text, e.Value, e.Stack, want)
		}
	}
}
