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

// ForIdentity returns a failure as the ID of a race without stalls digests it. Released IDs of crashes have no place.
func ForIdentity(f *wire.FailedAssertion) *wire.FailedAssertion {
	if f.IsCrash {
		return &wire.FailedAssertion{}
	}
	return f
}

// FailsInSavedFile reports whether a failure is in the file of a saved one. A saved crash may have no place.
func FailsInSavedFile(f, saved *wire.FailedAssertion) bool {
	mayBeSavedCrash := f.IsCrash && saved.Place.File == ""
	return f.Place.File == saved.Place.File || mayBeSavedCrash
}

// IdentifyDataRace digests the text of both lines, in an order that does not depend on the run.
func IdentifyDataRace(s *suite.BuiltSuite, race *wire.DataRace) string {
	var texts []string
	for _, access := range race.Accesses {
		text := access.Site.File + " " + access.Site.Function // the lines of a library move with its version
		if len(access.Stack) > 0 {
			text = access.Stack[0].File + " " + TextOf(s, access.Stack[0])
		}
		texts = append(texts, text)
	}
	slices.Sort(texts)
	return ids.OfMistake("suite data race", "", strings.Join(texts, "\n"))
}

// A BlamedCode is the code that a fix would change. Races with the same blame are one.
type BlamedCode struct {
	// Lines are innermost first.
	Lines []wire.StackLine
	// helper, if set, is the function of the tests that holds the line. One wait in it usually cures all its lines.
	helper string
	// IsController reports that the lines are a controller's, and detail tells apart several mistakes at them.
	IsController bool
	Detail       string
}

// BlameFor blames a controller's write together with its caller, which handles the error. A read is stale for all callers.
func BlameFor(o *suite.Operation) BlamedCode {
	if o.ByTest() {
		return BlameInTest(o.Stack)
	}
	if !o.IsWrite() {
		return BlamedCode{Lines: suite.LineAndCaller(o.Stack)[:min(len(o.Stack), 1)], Detail: o.Object.Kind}
	}
	return BlamedCode{Lines: suite.LineAndCaller(o.Stack)}
}

// BlameInTest blames the innermost line of a test's stack, or the helper that holds that line.
func BlameInTest(stack []wire.StackLine) BlamedCode {
	b := BlamedCode{Lines: stack[:min(len(stack), 1)]}
	if len(stack) == 0 {
		return b
	}
	// The specs of a package are function literals in its initializer.
	if function := suite.TopFunction(stack[0]); function != "init" && function != suite.TopFunction(stack[len(stack)-1]) {
		b.helper = function
	}
	return b
}

// Identify returns the ID of a race. It digests the text of lines and not their numbers, so it survives edits elsewhere.
func Identify(s *suite.BuiltSuite, r *Race, b BlamedCode) string {
	class, what := "suite race", b.helper
	if b.IsController {
		class = "suite bug"
	}
	if b.Lines[0].File == "" {
		what = s.Package() + " " + r.Test.Name
	} else if what == "" {
		for _, f := range b.Lines {
			what += TextOf(s, f) + "\n"
		}
	}
	file := b.Lines[0].File
	if filepath.IsAbs(file) { // the folder of a library differs between machines
		file = filepath.Base(file)
	}
	return ids.OfMistake(class, file, what+b.Detail)
}

// TextOf returns a line, and how many equal lines precede it in its file.
func TextOf(s *suite.BuiltSuite, f wire.StackLine) string {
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
