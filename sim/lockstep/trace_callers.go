package lockstep

import (
	"path"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// maxCallers is the number of stack frames recorded for a request. One is not enough, because the
// innermost is often a helper that all controllers share.
const maxCallers = 12

// maxStack is the number of stack frames that are searched for those of the program.
const maxStack = 128

// callers returns the calling goroutine's stack frames in the program's own code, innermost first,
// in the form "internal/controller/widget.go:88 (*Reconciler).ensure". A request that a library
// makes on its own has none.
func callers() []string {
	var pcs [maxStack]uintptr
	return callerStacks.frames(pcs[:runtime.Callers(1, pcs[:])])
}

// ownFrames is callers for a stack that begins in this package. direct reports that only the standard library's
// functions for files and variables lie between this package and the first frame.
func ownFrames(stack []uintptr) (all []string, direct bool) {
	frames := runtime.CallersFrames(stack)
	here, more := frames.Next()
	self, _ := splitFunctionName(here.Function)
	direct = true
	for more && len(all) < maxCallers {
		var f runtime.Frame
		f, more = frames.Next()
		for _, module := range ownModules() {
			if at := sourceLocation(module, self, f); at != "" {
				all = append(all, at)
				break
			}
		}
		if len(all) == 0 && direct {
			pkg, _ := splitFunctionName(f.Function)
			root, _, _ := strings.Cut(pkg, "/")
			direct = pkg == self || slices.Contains([]string{"os", "syscall", "io", "path", "text", "html"}, root)
		}
	}
	return all, direct && len(all) > 0
}

// calledBy reports whether the name of any function on the caller's stack contains one of parts.
func calledBy(parts ...string) bool {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	for {
		f, more := frames.Next()
		if slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(f.Function, part) }) {
			return true
		}
		if !more {
			return false
		}
	}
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
const simPrefix, packsDir = "github.com/vmreplay/vmreplay/sim/", "packs/"

// sourceLocation formats a frame as a location in the module. It returns "" for code that is not
// the module's own, including injected code such as this package, whose import path is self.
func sourceLocation(module, self string, f runtime.Frame) string {
	pkg, function := splitFunctionName(f.Function)
	inside, ok := strings.CutPrefix(pkg+"/", module+"/")
	within, ours := strings.CutPrefix(pkg+"/", simPrefix)
	file := path.Base(f.File)
	folder := path.Base(path.Dir(f.File)) // for inlined code, this differs from the function's package
	if module == "" || !ok || pkg == self || folder == path.Base(self) || strings.HasPrefix(folder, "vmreplay_") || ours && !strings.HasPrefix(within, packsDir) || strings.HasPrefix(file, "vmreplay_") {
		return ""
	}
	return inside + file + ":" + strconv.Itoa(f.Line) + " " + function
}

// splitFunctionName splits a qualified function name into package path and name.
func splitFunctionName(name string) (pkg, function string) {
	slash := strings.LastIndexByte(name, '/') + 1
	last, function, _ := strings.Cut(name[slash:], ".")
	return name[:slash] + strings.ReplaceAll(last, "%2e", "."), function
}
