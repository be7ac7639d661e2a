package hostfile

import (
	"runtime"
	"strings"
)

// The functions of package os that take an entry away.
const (
	ByRename    = "os.Rename"
	ByRemove    = "os.Remove"
	ByRemoveAll = "os.RemoveAll"
)

// CallingFunction returns the function of package os for which the path hook runs.
func CallingFunction() string {
	var pcs [16]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs[:])])
	for {
		frame, more := frames.Next()
		isCaller := strings.HasPrefix(frame.Function, "os.") && frame.Function != "os.podPath"
		if isCaller || !more {
			return frame.Function
		}
	}
}
