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

// mostCallers is how many places of a program a request names: a helper that all its
// controllers share is not where a reader begins.
const mostCallers = 12

// callers are the places in a program's own code that what this goroutine does comes
// from, the innermost first, as "internal/controller/widget.go:88 (*Reconciler).ensure".
// A request that a library makes by itself has none.
func callers() []string {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	here, more := frames.Next()
	gate, _ := split(here.Function)
	var all []string
	for more && len(all) < mostCallers {
		var f runtime.Frame
		f, more = frames.Next()
		for _, module := range ownModules() {
			if at := ownPlace(module, gate, f); at != "" {
				all = append(all, at)
				break
			}
		}
	}
	return all
}

// calledBy says whether the name of a function that this goroutine is in has one of some parts.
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

// ownModules are the paths of the module that the program is built from, and of those that lie
// beside it in its repository: a command can be a module of its own, without the controllers.
var ownModules = sync.OnceValue(func() []string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	return modulesOf(info)
})

func modulesOf(info *debug.BuildInfo) []string {
	all := []string{info.Main.Path}
	for _, m := range info.Deps {
		if m.Replace != nil && m.Replace.Version == "(devel)" { // by a folder
			all = append(all, m.Path)
		}
	}
	return all
}

// machinery is where the packages are that make runs; controllers that come along with them are
// in its packs.
const machinery, packs = "github.com/vmreplay/vmreplay/sim/", "packs/"

// ownPlace is a frame as a place in the module; empty if the code is not the module's own, but
// was put beside it to start it, as this package is, which is the gate.
func ownPlace(module, gate string, f runtime.Frame) string {
	pkg, function := split(f.Function)
	inside, ok := strings.CutPrefix(pkg+"/", module+"/")
	within, ours := strings.CutPrefix(pkg+"/", machinery)
	file := path.Base(f.File)
	folder := path.Base(path.Dir(f.File)) // of what was inlined, it is not that of its package
	if module == "" || !ok || pkg == gate || folder == path.Base(gate) || strings.HasPrefix(folder, "vmreplay_") || ours && !strings.HasPrefix(within, packs) || strings.HasPrefix(file, "vmreplay_") {
		return ""
	}
	return inside + file + ":" + strconv.Itoa(f.Line) + " " + function
}

// split takes the path of its package off the name of a function.
func split(name string) (pkg, function string) {
	slash := strings.LastIndexByte(name, '/') + 1
	last, function, _ := strings.Cut(name[slash:], ".")
	return name[:slash] + strings.ReplaceAll(last, "%2e", "."), function
}
