package cause

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// isFatalPanic reports whether the failure is a panic that has ended a process. Only its stack tells the line, because any
// goroutine can panic, whatever the last reconcile did.
func isFatalPanic(f *TracedFailure) bool {
	return f.Check.Name == check.NoPanic && len(f.Run.Exits) > 0 && f.Run.Exits[0].Stack != ""
}

// crash marks the statement that panics.
func (q *inquiry) crash() Diagnosis {
	d := Diagnosis{Rank: consequence.Crashes}
	if all := q.Run.Trace.Recovered; len(all) > 0 && len(all[0].Callers) > 0 && !isFatalPanic(&q.TracedFailure) {
		d.Mark = q.program.resolve(all[0].Callers)[0].mark(Panics)
	} else if len(q.Run.Exits) > 0 {
		// The cause of a panic that ends the process names no function, so all such panics would have one ID.
		if f := q.program.firstOwnFrame(q.Run.Exits[0].Stack, q.Source); f.File != "" {
			d.Mark, d.Mistake = f.mark(Panics), Mistake{Class: ids.Panics, Where: f.name()}
		}
		if former := q.program.formerPanic(q.Run.Exits[0].Stack); former != d.Mistake {
			d.Former = former
		}
	}
	return d
}

// formerPanic returns the mistake that released baselines hold for a dump: the first own position of any goroutine. If there
// is none, they hold the ID of the cause, which every finding keeps as a former ID.
func (p *program) formerPanic(dump string) Mistake {
	asOneGoroutine := strings.ReplaceAll(dump, "\n\n", "\n")
	if f := p.firstOwnFrame(asOneGoroutine, nil); f.File != "" {
		return Mistake{Class: ids.Panics, Where: f.name()}
	}
	return Mistake{}
}

// firstOwnFrame returns the first position of a goroutine dump that is in the program's module. A process that
// crashes does not report the functions that it has entered since its last request, so that position may be unknown.
func (p *program) firstOwnFrame(dump string, read FileReader) frame {
	stack := callstack.ParseDump(dump)
	root, known := rootOf(stack, func(f callstack.Frame) bool { return p.locate(f).start > 0 })
	if !known { // a new goroutine may have reported no function at all
		root, known = rootOf(stack, func(f callstack.Frame) bool { return isInSource(f, read) && p.sharesTopFolder(f.File) })
	}
	for _, f := range stack {
		var isOwn bool
		if f.File, isOwn = strings.CutPrefix(f.File, root); known && isOwn && !strings.HasPrefix(f.File, "vendor/") {
			return p.locate(f)
		}
	}
	return frame{}
}

// rootOf returns the folder or module path with which a dump names the program's files.
func rootOf(stack []callstack.Frame, isOwn func(callstack.Frame) bool) (root string, known bool) {
	for _, f := range stack {
		for whole := f.File; f.File != ""; _, f.File, _ = strings.Cut(f.File, "/") {
			if isOwn(f) {
				return strings.TrimSuffix(whole, f.File), true
			}
		}
	}
	return "", false
}

// isInSource reports whether the source has the frame's function at the frame's line. A FileReader also reads the folders
// above the module, so only the shortest such path counts. read may be nil.
func isInSource(f callstack.Frame, read FileReader) bool {
	declares := func(name string) bool {
		text := read(name)
		if len(text) == 0 {
			return false
		}
		file := source.Parse(name, text)
		return file.Err == nil && slices.ContainsFunc(source.Waypoints(source.Positions, file.File, file.Text, name), func(w source.Waypoint) bool {
			return w.Function == f.Declaration() && w.Line <= f.Line && f.Line <= w.End
		})
	}
	_, shorter, _ := strings.Cut(f.File, "/")
	return read != nil && declares(f.File) && !declares(shorter)
}

// sharesTopFolder reports whether a path begins like that of a file that ran. That tells the program's files from
// the libraries that a FileReader finds above the module, as in ~/go.
func (p *program) sharesTopFolder(file string) bool {
	top, _, isNested := strings.Cut(file, "/")
	for known := range p.places {
		if strings.HasPrefix(known, top+"/") {
			return true
		}
	}
	return !isNested
}
