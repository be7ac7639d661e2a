package goroutine

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// CalledBy reports whether the name of any function on the caller's stack contains one of parts.
func CalledBy(parts ...string) bool {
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

// PanicSite returns the file name and line at which the calling goroutine panicked.
func PanicSite() string {
	var pcs [32]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])]) // skips the deferred function
	for {
		f, more := frames.Next()
		if !more || !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "internal/runtime/") {
			return fmt.Sprintf("%s:%d", f.File[strings.LastIndexByte(f.File, '/')+1:], f.Line)
		}
	}
}

// SplitFunctionName splits a qualified function name into package path and name.
func SplitFunctionName(name string) (pkg, function string) {
	slash := strings.LastIndexByte(name, '/') + 1
	last, function, _ := strings.Cut(name[slash:], ".")
	return name[:slash] + strings.ReplaceAll(last, "%2e", "."), function
}
