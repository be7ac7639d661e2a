package rootcause

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/world/callstack"
)

// crash marks the statement that panics.
func (q *inquiry) crash() Diagnosis {
	d := Diagnosis{Rank: healing.Crashes}
	if all := q.Run.Trace.Recovered; len(all) > 0 && len(all[0].Callers) > 0 {
		d.Mark = q.program.resolve(all[0].Callers)[0].mark(Panics)
	} else if len(q.Run.Exits) > 0 {
		// The cause of a panic that ends the process names no function, so all such panics would have one ID.
		if f := q.program.firstOwnFrame(q.Run.Exits[0].Stack); f.File != "" {
			d.Mark, d.Mistake = f.mark(Panics), Mistake{Class: ids.Panics, Where: f.name()}
		}
	}
	return d
}

// firstOwnFrame returns the first position of a goroutine dump that is in the program's module. A process that
// crashes does not report the functions that it has entered since its last request, so that position may be unknown.
func (p *program) firstOwnFrame(dump string) frame {
	var stack []callstack.Frame
	var call string // the line above a position, such as "example.com/op/c.(*T).run(0x1)"
	for line := range strings.Lines(dump) {
		at, isPosition := strings.CutPrefix(line, "\t")
		if !isPosition {
			call = line[:max(0, strings.LastIndexByte(line, '('))]
			continue
		}
		at, _, _ = strings.Cut(strings.TrimSpace(at), " +0x")
		f := callstack.Parse(at)
		_, f.Function, _ = strings.Cut(call[strings.LastIndexByte(call, '/')+1:], ".")
		stack = append(stack, f)
	}
	root, known := p.rootOf(stack)
	for _, f := range stack {
		var isOwn bool
		if f.File, isOwn = strings.CutPrefix(f.File, root); known && isOwn && !strings.HasPrefix(f.File, "vendor/") {
			return p.locate(f)
		}
	}
	return frame{}
}

// rootOf returns the folder or module path with which a dump names the program's files.
func (p *program) rootOf(stack []callstack.Frame) (root string, known bool) {
	for _, f := range stack {
		for whole := f.File; f.File != ""; _, f.File, _ = strings.Cut(f.File, "/") {
			if p.locate(f).start > 0 {
				return strings.TrimSuffix(whole, f.File), true
			}
		}
	}
	return "", false
}
