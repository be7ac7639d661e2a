package cause

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A ProcessSource is the source of a process. The zero value stands for a built-in model.
type ProcessSource struct {
	// Module is the folder of the program's module, as seen from the working directory.
	Module  string
	Package string
}

// ProcessSources holds the program of each process that is built from source.
type ProcessSources map[string]ProcessSource

// AreSeveral reports whether the processes run more than one program. Replicas of one program do not.
func (all ProcessSources) AreSeveral() bool {
	return len(slices.Compact(slices.Collect(maps.Values(all)))) > 1
}

// Among makes the analyzer tell several programs apart: see Blamed. It changes nothing for a single program.
func (a *Analyzer) Among(programs ProcessSources) *Analyzer {
	if programs.AreSeveral() {
		a.programs = programs
	}
	return a
}

// Blamed returns an analyzer that considers only the program at fault in a failing run, and treats the others as the rest
// of the cluster. With a single program, that is a itself.
func (a *Analyzer) Blamed(r *run.Result) *Analyzer {
	if a.programs == nil {
		return a
	}
	failed := a.FirstFailed(r)
	if failed == nil {
		return a
	}
	b := blame{Analyzer: a, run: r, failed: failed}
	if a.reference.passes {
		b.forks = forksOf(a.reference.steps, r.Trace.Steps)
	}
	process := b.process()
	only := a.Clone()
	if f := b.neglected(); f != nil && f.process == process {
		only.neglectedObject = &f.object
	}
	only.programs = nil
	only.underTest = maps.Clone(a.underTest)
	only.culprit = BlamedProgram{Process: process, Module: a.programs[process].Module}
	maps.DeleteFunc(only.underTest, func(other string, _ bool) bool { return a.programs[other] != a.programs[process] })
	return only
}

// Culprit returns the program that Blamed has chosen, or the zero value if there was no choice.
func (a *Analyzer) Culprit() BlamedProgram { return a.culprit }

// A BlamedProgram is the one of several programs that is at fault.
type BlamedProgram struct {
	Process string
	// Module is the folder of the program's module, as seen from the working directory.
	Module string
}

// Mark returns m with its file as seen from the working directory.
func (c BlamedProgram) Mark(m Mark) Mark {
	if c.Module != "" && m.File != "" {
		m.File, _ = c.find(m.File)
	}
	return m
}

// Suspects returns the places with their files as seen from the working directory. It leaves out the positions that the
// checkout lacks under that name, such as those of a vendored client.
func (c BlamedProgram) Suspects(all Suspects) Suspects {
	if c.Module == "" {
		return all
	}
	found := Suspects{}
	for _, action := range all {
		var positions []string
		for _, frame := range callstack.ParseAll(action.At) {
			if file, exists := c.find(frame.File); exists {
				frame.File = file
				positions = append(positions, frame.String())
			}
		}
		found.add(action.What, positions, len(positions))
	}
	return found
}

// find returns the path of a file of the module, or of a module above it in the same repository.
func (c BlamedProgram) find(file string) (_ string, exists bool) {
	for dir := c.Module; ; dir = path.Join(dir, "..") {
		if _, err := os.Stat(path.Join(dir, file)); err == nil {
			return path.Join(dir, file), true
		}
		_, notRepository := os.Stat(path.Join(dir, ".git"))
		if abs, err := filepath.Abs(dir); err != nil || notRepository == nil || abs == filepath.Dir(abs) {
			return path.Join(c.Module, file), false
		}
	}
}
