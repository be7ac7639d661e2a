package narrate

import (
	"path"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// maxPanicFrames is how many frames of a panic a finding shows.
const maxPanicFrames = 5

// panicStack returns a line with the stack of a goroutine that has panicked, if the dump has one. A marked line tells
// which frames are the operator's. Without one, the line has those of libraries too.
func panicStack(dump string, mark cause.Mark) []string {
	stack, root := callstack.ParseDump(dump), ""
	for _, f := range stack {
		if before, isMarked := strings.CutSuffix(f.File, "/"+mark.File); isMarked && f.Line == mark.Line {
			root = before + "/"
		}
	}
	var frames []string
	for _, f := range stack {
		file, isOwn := strings.CutPrefix(f.File, root)
		if root == "" { // the folders above differ between machines
			file = path.Join(path.Base(path.Dir(file)), path.Base(file))
		}
		isInjected := strings.Contains(file, "vmreplay_") || strings.Contains(f.File, "/vmreplay_lockstep")
		if isOwn && !isInjected && !strings.HasPrefix(file, "vendor/") && len(frames) < maxPanicFrames {
			f.File = file
			frames = append(frames, f.String())
		}
	}
	if len(frames) == 0 {
		return nil
	}
	return []string{"stack: " + strings.Join(frames, ", ")}
}
