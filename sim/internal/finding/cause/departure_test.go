package cause

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// A layout is the code of the tests, moved down by some lines:
//
//	10 func Reconcile() error {
//	11     if paused {
//	12         return nil
//	13     }
//	14     if err := createJobs(); err != nil {
//	15         return err
//	16     }
//	17     return ensure(status)
//	18 }
//	20 func createJobs() error {
//	21     if exists {
//	22         if recent {
//	23             return nil
//	24         }
//	25         return errExists
//	26     }
//	27     return ensure(job)
//	28 }
//	30 func ensure(o) error { return write(o) }
type layout int

func (l layout) path(lines ...int) (all []visit) {
	for _, line := range lines {
		w := map[int]engine.Waypoint{
			10: {Kind: engine.EntersFunction, End: 18}, 20: {Kind: engine.EntersFunction, End: 28}, 30: {Kind: engine.EntersFunction, End: 30},
			11: {Kind: engine.EntersBlock, End: 13, Condition: "if paused"}, 14: {Kind: engine.EntersBlock, End: 16, Condition: "if err := createJobs(); err != nil"},
			21: {Kind: engine.EntersBlock, End: 26, Condition: "if exists"}, 22: {Kind: engine.EntersBlock, End: 24, Condition: "if recent"},
			12: {Kind: engine.ReturnsNil}, 23: {Kind: engine.ReturnsNil},
		}[line]
		if w.Kind == 0 {
			w.Kind = engine.ReturnsValue
		}
		w.File, w.Function = "c/c.go", []string{"Reconcile", "createJobs", "ensure"}[line/10-1]
		w.Line, w.End, w.Start = line+int(l), max(w.End, line)+int(l), line/10*10+int(l)
		all = append(all, visit{Waypoint: &w})
	}
	return all
}

// passing returns the program of a run that creates a Job and writes a status, and the stacks of those writes.
func (l layout) passing() (p *program, job, status []frame) {
	t := &engine.Trace{Ran: []engine.Ran{{After: 1}}}
	for _, v := range l.path(10, 20, 27, 30, 17) {
		t.Ran[0].Path = append(t.Ran[0].Path, v.Waypoint)
	}
	for _, write := range []struct {
		kind  string
		lines []int
	}{{"Job", []int{30, 27, 14}}, {"Widget", []int{30, 17}}} {
		s := engine.Step{Point: engine.Point{Process: "op", Verb: "create", Kind: write.kind}, Exchange: &engine.Exchange{}}
		for _, line := range write.lines {
			s.Exchange.Callers = append(s.Exchange.Callers, fmt.Sprintf("c/c.go:%d f", line+int(l)))
		}
		t.Steps = append(t.Steps, s)
	}
	p = newProgram(map[string]bool{"op": true}, t)
	return p, p.stack(&t.Steps[0]), p.stack(&t.Steps[1])
}

// One condition is one mistake, whichever write it skips, whichever of its returns runs, and wherever it is.
func TestDeparture(t *testing.T) {
	exists := Mistake{ids.Decides, "c createJobs", "if exists"}
	for _, l := range []layout{0, 100} {
		p, job, status := l.passing()
		if site := p.site(job); site.Function != "createJobs" {
			t.Errorf("the Job is attributed to %s", site.Function)
		}
		for name, test := range map[string]struct {
			path  []int
			write []frame
			line  int
			want  Mistake
		}{
			"returns nil":          {[]int{10, 20, 21, 22, 23, 17}, job, 23, exists},
			"returns an error":     {[]int{10, 20, 21, 25, 14, 15}, job, 25, exists},
			"skips a later write":  {[]int{10, 20, 21, 25, 14, 15}, status, 25, exists},
			"at another condition": {[]int{10, 11, 12}, job, 12, Mistake{ids.Decides, "c Reconcile", "if paused"}},
		} {
			if d := p.departure(l.path(test.path...), test.write); d == nil || d.at.Line != test.line+int(l) || d.mistake() != test.want {
				t.Errorf("%s: got %+v, want line %d and %v", name, d, test.line, test.want)
			}
		}
		if d := p.departure(l.path(10, 20, 27, 30, 17), job); d != nil {
			t.Errorf("a reconcile that makes the write departs at line %d", d.at.Line)
		}
	}
}

// A block that is skipped in a helper is one mistake, whichever function has called the helper.
func TestSkippedBlockOfAHelper(t *testing.T) {
	p, job, status := layout(0).passing()
	diagnose := func(write []frame, line int) Diagnosis {
		d := Diagnosis{Mistake: Mistake{ids.Decides, "c", "if created"}}
		d.nameWrite(write, p.site(write), layout(0).path(line)[0].Waypoint)
		return d
	}
	if a, b := diagnose(job, 30), diagnose(status, 30); a.Mistake != b.Mistake || a.Former.What != "if created c createJobs" || a.Former == b.Former {
		t.Errorf("got %+v and %+v, want one mistake, and former ones that name the callers", a, b)
	}
	if a, b := diagnose(job, 11), diagnose(status, 11); a.Mistake == b.Mistake || a.Former != (Mistake{}) {
		t.Errorf("got %+v and %+v, want a mistake for each write of a block in the reconciler", a, b)
	}
}

func TestFirstOwnFrame(t *testing.T) {
	p, _, _ := layout(0).passing()
	dump := "goroutine 1 [running]:\npanic()\n\truntime/panic.go:22 +0x1\nc.createJobs()\n\texample.com/op/c/c.go:22 +0x2f\n"
	if f := p.firstOwnFrame(dump, nil); f.File != "c/c.go" || f.Line != 22 || f.Function != "createJobs" {
		t.Errorf("got %+v", f)
	}
	unreported := "lib.Get(0x0)\n\texample.com/op/vendor/lib/lib.go:3\nexample.com/op/d.(*T).last(0x1, {0x2})\n\texample.com/op/d/d.go:7 +0x2\n"
	if f := p.firstOwnFrame(unreported+dump, nil); f.File != "d/d.go" || f.Line != 7 || f.Function != "(*T).last" {
		t.Errorf("want the function that was entered just before the panic, got %+v", f)
	}
}

// A goroutine that panics before any request has reported none of its functions, so the source identifies them.
func TestFirstOwnFrameOfANewGoroutine(t *testing.T) {
	p, _, _ := layout(0).passing()
	files := map[string]string{"c/probe.go": "package c\n\nfunc start() {\n\tgo func() {\n\t\tlib.Get()\n\t}()\n}\n", "go/lib/c/probe.go": "package lib\nfunc Get() {}\n"}
	read := func(name string) []byte { return []byte(files[strings.TrimPrefix(name, "op/")]) }
	const dump = "goroutine 9 [running]:\nlib.Get()\n\t/home/go/lib/c/probe.go:2 +0x1\nop/c.start.func1()\n\t/home/op/c/probe.go:5 +0x2\n" +
		"created by op/c.start in goroutine 8\n\t/home/op/c/probe.go:4 +0x3\n\ngoroutine 1 [select]:\nop/c.createJobs()\n\t/home/op/c/c.go:22 +0x2f\n"
	if f := p.firstOwnFrame(dump, read); f.String() != "c/probe.go:5 start" {
		t.Errorf("got %+v", f)
	}
	if f := p.firstOwnFrame(dump, nil); f.File != "" {
		t.Errorf("want no line of another goroutine, got %+v", f)
	}
	if m := p.formerPanic(dump); m.Where != "c start" {
		t.Errorf("want the first own function below the root that the other goroutine shows, got %+v", m)
	}
	inLibrary := strings.ReplaceAll(dump, "/home/op/c/probe.go", "/home/go/lib/run.go")
	if m := p.formerPanic(inLibrary); m.Where != "c createJobs" {
		t.Errorf("want the other goroutine's function, which released baselines hold, got %+v", m)
	}
}
