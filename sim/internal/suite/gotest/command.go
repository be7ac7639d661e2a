package gotest

import (
	"os/exec"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// compileFlags are the flags of go test, beside loadFlags, that change what the compiler does or how it runs.
var compileFlags = strings.Fields("p asmflags buildmode compiler installsuffix pgo toolexec race msan asan linkshared trimpath covermode coverpkg")

func (g goArgs) measuresCoverage() bool { return g.hasAny("cover", "coverpkg", "coverprofile") }

// suiteCommand returns the result of Builder.SuiteCommand for the selected suites. If the builder compiles them first, it
// does so with the flags of the go test command, which then finds every package in Go's build cache.
func suiteCommand(builder *build.Builder, g goArgs, s selection, out string) (_ *exec.Cmd, done func(), _ error) {
	library, err := suite.Library()
	if err != nil {
		return nil, nil, err
	}
	tests := build.SuiteTests{
		Packages: g.packages,
		Flags:    g.only(compileFlags...),
		Library:  library,
		Imports:  s.suiteImports,
		Title:    "the suites with the patched Go runtime",
	}
	if len(g.packages) == 0 {
		tests.Packages = []string{"."}
	}
	if g.hasAny("n") { // go test only prints its commands
		tests.Packages = nil
	}
	if g.measuresCoverage() {
		tests.Flags = append(tests.Flags, "-cover")
	}
	return builder.SuiteCommand(tests, out)
}
