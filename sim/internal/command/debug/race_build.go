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

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// buildSuite builds a suite for a debugger, and returns its binary in dir. It compiles only the suite's module, with
// gcflags, and the packages of debuginfo. flags are the user's further flags of go test.
func buildSuite(ctx context.Context, s *races.BuiltSuite, flags []string, gcflags, dir string) (string, error) {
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
	run := func(args ...string) ([]byte, error) {
		var problems bytes.Buffer
		cmd := exec.CommandContext(ctx, goTest.Path, args...)
		cmd.Dir, cmd.Env, cmd.Stderr = s.Module.Dir, goTest.Env, &problems
		cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
		out, err := cmd.Output()
		if err != nil {
			return nil, cmp.Or(ctx.Err(), fmt.Errorf("%s does not build for a debugger: go %s: %w\n%s", s.Package(), args[0], err, &problems))
		}
		return out, nil
	}
	entries, err := source.CompileWithDebugInfo(run, common, suite.OriginPackage) // the first breakpoint is there
	if err != nil {
		return "", err
	}
	script, extra, binary := filepath.Join(dir, "link.sh"), filepath.Join(dir, "importcfg"), filepath.Join(dir, filepath.Base(s.Binary))
	if err := cmp.Or(os.WriteFile(script, []byte(source.DebugLinkScript), 0o600), os.WriteFile(extra, entries, 0o600)); err != nil {
		return "", err
	}
	// The last pattern that matches a package wins, and its -trimpath replaces the go command's. The rule changes no path, but
	// puts the folder into the key of the build cache, which would otherwise supply the paths of another checkout.
	ownPaths := `"-trimpath=` + s.Module.Dir + "=>" + s.Module.Dir + `" `
	_, err = run(slices.Concat([]string{"test"}, common, []string{"-c", "-vet=off", "-o", binary, `-toolexec=sh "` + script + `" "` + extra + `"`, "-ldflags=-compressdwarf=false",
		"-gcflags=" + s.Module.Path + "/...=" + ownPaths + gcflags, s.Package()})...)
	return binary, err
}
