package build

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// described are the runtime, in which a debugger finds the goroutines, and the packages of the types that most values of
// error and context.Context have.
var described = []string{"runtime", "errors", "fmt", "context", "net/url", "k8s.io/apimachinery/pkg/api/errors"}

// debugLinkScript is a -toolexec wrapper that appends the file $1 to the linker's list of packages, in which the last entry for
// a package wins.
const debugLinkScript = `extra=$1
shift
case $1 in */link)
	for arg; do
		if [ "$previous" = -importcfg ]; then cat "$extra" >>"$arg" || exit; fi
		previous=$arg
	done
esac
exec "$@"
`

// compileWithDebugInfo compiles the usual packages and some more with debug information, and returns the content of
// the file for debugLinkScript. flags are those of the build.
//
// All other packages come from the build cache. With -gcflags for the described packages, the go command would compile all
// their importers again. Debug information does not change what a package exports, so the importers fit both forms, and only
// the linker needs the new one.
func compileWithDebugInfo(tool *gocmd.GoTool, flags, more []string) (entries []byte, _ error) {
	for _, pkg := range slices.Concat(described, more) { // one at a time, because they import each other
		const entry = `{{if .Export}}packagefile {{.ImportPath}}={{.Export}}{{end}}`
		out, err := tool.Run(slices.Concat([]string{"list", "-e", "-export", "-f", entry}, flags, []string{"-gcflags=" + pkg + "=-dwarf=true", pkg})...)
		if err != nil {
			return nil, err
		}
		entries = append(entries, out...)
	}
	return entries, nil
}
