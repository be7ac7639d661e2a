package debug

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// described are the dependencies of a suite that need debug information: the runtime, in which Delve finds the goroutines,
// the package of the first breakpoint, and those of the types that most errors and contexts have.
var described = []string{"runtime", suite.OriginPackage, "errors", "fmt", "context", "net/url", "k8s.io/apimachinery/pkg/api/errors"}

// substituteScript is a -toolexec wrapper that appends its neighbour to the linker's list of packages, in which the last
// entry for a package wins. With -gcflags for the described packages, the go command would compile all their importers again.
const substituteScript = `case $1 in */link)
	for arg; do
		if [ "$previous" = -importcfg ]; then cat "$0.importcfg" >>"$arg" || exit; fi
		previous=$arg
	done
esac
exec "$@"
`

// buildSuite builds a suite for a debugger, and returns its binary in dir. It compiles only the suite's module, with
// gcflags, and the described packages. flags are the user's further flags of go test.
func buildSuite(ctx context.Context, s *races.Suite, flags []string, gcflags, dir string) (string, error) {
	library, err := suite.Library()
	if err != nil {
		return "", err
	}
	goTest, done, err := tree.GoTest(tree.Tree{Dir: s.Module.Dir, Package: ".", Flags: slices.Concat(s.BuildFlags, flags), Context: ctx}, library)
	if err != nil {
		return "", err
	}
	defer done()
	// go list has no flag -vet.
	common := append(slices.DeleteFunc(goTest.Args[2:], func(flag string) bool { return flag == "-vet=off" }), "-race=false")
	var entries bytes.Buffer
	run := func(verb string, args ...string) error {
		var problems bytes.Buffer
		cmd := exec.CommandContext(ctx, goTest.Path, slices.Concat([]string{verb}, common, args)...)
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = s.Module.Dir, goTest.Env, &entries, &problems
		cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
		if err := cmd.Run(); err != nil {
			return cmp.Or(ctx.Err(), fmt.Errorf("%s does not build for a debugger: go %s: %w\n%s", s.Package(), verb, err, &problems))
		}
		return nil
	}
	for _, pkg := range described { // one at a time, because they import each other
		if err := run("list", "-export", "-f", "packagefile {{.ImportPath}}={{.Export}}", "-gcflags="+pkg+"=-dwarf=true", pkg); err != nil {
			return "", err
		}
	}
	script, binary := filepath.Join(dir, "link.sh"), filepath.Join(dir, filepath.Base(s.Binary))
	if err := cmp.Or(os.WriteFile(script, []byte(substituteScript), 0o600), os.WriteFile(script+".importcfg", entries.Bytes(), 0o600)); err != nil {
		return "", err
	}
	// The last pattern that matches a package wins, and its -trimpath replaces the go command's.
	return binary, run("test", "-c", "-vet=off", "-o", binary, `-toolexec=sh "`+script+`"`, "-ldflags=-compressdwarf=false",
		"-gcflags="+s.Module.Path+"/...=-trimpath= "+gcflags, s.Package())
}
