package tree

import (
	"os"
	"os/exec"

	"github.com/vmreplay/vmreplay/sim/internal/build"
)

// GoTest returns a go test command that builds envtest suites for the simulation. The caller appends the packages and the
// other flags, and calls done when the command has ended. library holds the files of the packages that the standard library
// gains beside vmreplay/lockstep, by their paths below vmreplay. Each binary links vmreplay/guest.
//
// Deprecated: Only vmreplay itself is meant to use this name.
func GoTest(t Tree, library map[string][]byte) (_ *exec.Cmd, done func(), _ error) {
	builder, err := t.builder()
	if err != nil {
		return nil, nil, err
	}
	return builder.SuiteCommand(build.SuiteTests{Library: library}, os.DevNull)
}

// GoTestBinary builds the tests of the tree's package for the simulation. library holds the packages that the standard library
// gains, by their paths below vmreplay. files replaces files by their absolute paths, and nil removes one. title names a slow
// build for the user. A failure of the go command is a *BuildError.
//
// Deprecated: Only vmreplay itself is meant to use this name.
func GoTestBinary(t Tree, library, files map[string][]byte, title, out string) error {
	builder, err := t.builder()
	if err != nil {
		return err
	}
	return builder.Suite(build.SuiteTests{Packages: []string{"."}, Flags: []string{"-race=false"}, Library: library, Files: files, Title: title}, out)
}
