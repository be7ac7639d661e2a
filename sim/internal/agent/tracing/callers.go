package tracing

import (
	"path"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
)

// maxCallers is the number of stack frames recorded for a request. One is not enough, because the
// innermost is often a helper that all controllers share.
const maxCallers = 12

// maxStack is the number of stack frames that are searched for those of the program.
const maxStack = 128

// Callers returns the calling goroutine's stack frames in the program's own code, innermost first,
// in the form "internal/controller/widget.go:88 (*Reconciler).ensure". A request that a library
// makes on its own has none.
func Callers() []string {
	var pcs [maxStack]uintptr
	return callerStacks.frames(pcs[:runtime.Callers(1, pcs[:])])
}

// ownFrames is Callers for a stack that begins in this package. direct reports that only the standard library's
// functions for files and variables lie between the agent and the first frame.
func ownFrames(stack []uintptr) (all []string, direct bool) {
	frames := runtime.CallersFrames(stack)
	here, more := frames.Next()
	own := agentAround(here)
	direct = true
	for more && len(all) < maxCallers {
		var f runtime.Frame
		f, more = frames.Next()
		for _, module := range ownModules() {
			if at := sourceLocation(module, own, f); at != "" {
				all = append(all, at)
				break
			}
		}
		if len(all) == 0 && direct {
			pkg, _ := goroutine.SplitFunctionName(f.Function)
			root, _, _ := strings.Cut(pkg, "/")
			direct = own.has(f) || slices.Contains([]string{"os", "syscall", "io", "path", "text", "html"}, root)
		}
	}
	return all, direct && len(all) > 0
}

// InnermostCall returns the innermost call in the program's own code on the caller's stack, in the form of Callers, and
// the instruction that follows it. place is "" if there is none.
func InnermostCall() (place string, next uintptr) {
	var pcs [maxStack]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	f, more := frames.Next()
	for own := agentAround(f); more; {
		f, more = frames.Next()
		for _, module := range ownModules() {
			if at := sourceLocation(module, own, f); at != "" {
				return at, f.PC + 1 // f.PC is the last byte of the call
			}
		}
	}
	return "", 0
}

// An agentCopy is the place of the agent's packages, which depends on how a binary has got them.
type agentCopy struct{ importPath, folder string }

// agentAround returns the agentCopy of a frame of this package.
func agentAround(here runtime.Frame) agentCopy {
	pkg, _ := goroutine.SplitFunctionName(here.Function)
	return agentCopy{importPath: path.Dir(pkg), folder: path.Dir(path.Dir(here.File))}
}

// has also looks at the frame's file, because a closure in an inlined function is named after the caller's package.
func (c agentCopy) has(f runtime.Frame) bool {
	pkg, _ := goroutine.SplitFunctionName(f.Function)
	return strings.HasPrefix(pkg+"/", c.importPath+"/") || strings.HasPrefix(f.File, c.folder+"/")
}

// ownModules returns the paths of the program's main module and of the modules that it replaces
// with local directories. A command may be a module of its own, separate from its controllers.
var ownModules = sync.OnceValue(func() []string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	return modulesOf(info)
})

// aliasRoot names the folder in which package build puts the dependencies that it edits.
const aliasRoot = "/vmreplay-modules/"

func modulesOf(info *debug.BuildInfo) []string {
	all := []string{info.Main.Path}
	for _, m := range info.Deps {
		if m.Replace != nil && m.Replace.Version == "(devel)" && !strings.Contains(m.Replace.Path, aliasRoot) { // replaced by a directory
			all = append(all, m.Path)
		}
	}
	return all
}

// simPrefix is the import path prefix of the simulator. Its built-in controllers are below
// packsDir.
const simPrefix, packsDir = "github.com/vmreplay/vmreplay/sim/", "internal/packs/"

// sourceLocation formats a frame as a location in the module. It returns "" for code that is not
// the module's own, including injected code such as the agent.
func sourceLocation(module string, own agentCopy, f runtime.Frame) string {
	pkg, function := goroutine.SplitFunctionName(f.Function)
	inside, ok := strings.CutPrefix(pkg+"/", module+"/")
	within, ours := strings.CutPrefix(pkg+"/", simPrefix)
	file := path.Base(f.File)
	folder := path.Base(path.Dir(f.File)) // for inlined code, this differs from the function's package
	if module == "" || !ok || own.has(f) || strings.HasPrefix(folder, "vmreplay_") || ours && !strings.HasPrefix(within, packsDir) || strings.HasPrefix(file, "vmreplay_") {
		return ""
	}
	return inside + file + ":" + strconv.Itoa(f.Line) + " " + function
}

// IsOwnPackage reports whether a package belongs to the program, and not to a library.
func IsOwnPackage(path string) bool {
	return path == "main" || slices.ContainsFunc(ownModules(), func(module string) bool { return strings.HasPrefix(path+"/", module+"/") })
}
