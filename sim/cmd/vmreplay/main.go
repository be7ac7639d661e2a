// Runs seed the global source of math/rand. `go install ...@VERSION` ignores the godebug
// line of go.mod, so the setting is repeated here.
//
//go:debug randseednop=0

// Command vmreplay finds and replays the schedules that break Kubernetes controllers.
// Run `vmreplay --help` for its usage.
//
// Controllers run in a testing/synctest bubble, which needs a *testing.T. main therefore
// runs the whole program as a single test, through testing.Main.
package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/schemacache"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func main() {
	limitMemory()
	cli.SetMaxProcs(1)
	resolveWorkingDirectory()
	cacheSchema()
	args := os.Args[1:]
	os.Args = os.Args[:1] // testing.Main would try to parse the arguments as test flags
	program := func(t *testing.T) {
		cli.RunProcess(t, args, runCommandLine)
	}
	testing.Main(
		func(string, string) (bool, error) { return true, nil },
		[]testing.InternalTest{{Name: "vmreplay", F: program}}, nil, nil,
	)
}

// resolveWorkingDirectory removes the symbolic links from PWD, which filepath.Abs builds on. The system and git
// ignore that variable, so behind a link they would disagree with vmreplay on what "../x" is.
func resolveWorkingDirectory() {
	_ = os.Setenv("PWD", userfile.RealPath(".")) // it fails only for a bad name
}

// cacheSchema keeps the parsed schema of client-go among the build files, with which it is trimmed.
func cacheSchema() {
	if root, err := diskcache.Root(); err == nil { // a command that needs the cache reports the error
		schemacache.Dir = filepath.Join(root, diskcache.Builds, diskcache.BuildFiles)
	}
}
