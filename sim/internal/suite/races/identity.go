package races

import (
	"cmp"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A blame is the code that a fix would change. Races with the same blame are one.
type blame struct {
	// lines are innermost first.
	lines []wire.StackLine
	// helper, if set, is the function of the tests that holds the line. One wait in it usually cures all its lines.
	helper string
	// isController reports that the lines are a controller's, and detail tells apart several mistakes at them.
	isController bool
	detail       string
}

// blameFor blames a controller's write together with its caller, which handles the error. A read is stale for all callers.
func blameFor(o *suite.Operation) blame {
	if o.ByTest() {
		return blameInTest(o.Stack)
	}
	if !o.IsWrite() {
		return blame{lines: suite.LineAndCaller(o.Stack)[:min(len(o.Stack), 1)], detail: o.Object.Kind}
	}
	return blame{lines: suite.LineAndCaller(o.Stack)}
}

func blameInTest(stack []wire.StackLine) blame {
	b := blame{lines: stack[:min(len(stack), 1)]}
	if len(stack) == 0 {
		return b
	}
	// The specs of a package are function literals in its initializer.
	if function := suite.TopFunction(stack[0]); function != "init" && function != suite.TopFunction(stack[len(stack)-1]) {
		b.helper = function
	}
	return b
}

// identify returns the ID of a race. It digests the text of lines and not their numbers, so it survives edits elsewhere.
func (s *BuiltSuite) identify(r *Race, b blame) string {
	class, what := "suite race", b.helper
	if b.isController {
		class = "suite bug"
	}
	if b.lines[0].File == "" {
		what = s.Package() + " " + r.Test.Name
	} else if what == "" {
		for _, f := range b.lines {
			what += s.textOf(f) + "\n"
		}
	}
	file := b.lines[0].File
	if filepath.IsAbs(file) { // the folder of a library differs between machines
		file = filepath.Base(file)
	}
	return ids.OfMistake(class, file, what+b.detail)
}

// textOf returns a line, and how many equal lines precede it in its file.
func (s *BuiltSuite) textOf(f wire.StackLine) string {
	file, _ := os.ReadFile(s.Module.Absolute(f.File)) // without the file, the number has to do
	lines := strings.Split(string(file), "\n")
	if f.Line < 1 || f.Line > len(lines) {
		return strconv.Itoa(f.Line)
	}
	text := tokensOf(lines[f.Line-1])
	equal := slices.DeleteFunc(lines[:f.Line-1], func(line string) bool { return tokensOf(line) != text })
	return text + strconv.Itoa(len(equal))
}

// tokensOf returns a line without its comments and spaces. A user who accepts a race may well add a comment to its line.
func tokensOf(line string) string {
	var text strings.Builder
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(line)), []byte(line), nil, 0)
	for _, t, literal := s.Scan(); t != token.EOF; _, t, literal = s.Scan() {
		text.WriteString(cmp.Or(literal, t.String()))
	}
	return text.String()
}
