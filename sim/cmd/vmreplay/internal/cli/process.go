package cli

import (
	"os"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// RunProcess runs a command line with the streams and the signals of the process, and exits with its code.
func RunProcess(t *testing.T, args []string, run func(*App, []string) int) {
	a := &App{T: t, Out: os.Stdout, Err: os.Stderr, Scratch: diskcache.EnterScratch()}
	a.maskSecrets(args)
	a.guardProcess()
	code := run(a, args)
	a.exiting.Lock()
	a.Scratch.Remove()
	os.Exit(code)
}
