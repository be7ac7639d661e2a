package races

import (
	"cmp"
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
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

// IdentifyCrash digests the line at which a controller dies. Baselines have that ID from releases that called the crash advice.
func IdentifyCrash(s *suite.BuiltSuite, line wire.StackLine) string {
	return ids.OfMistake("suite advice", line.File, "crash "+TextOf(s, line))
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

// BlameForDuplicate blames the create of one object too many, whichever fault has led to it.
func BlameForDuplicate(create *suite.Operation) BlamedCode {
	return BlamedCode{Lines: suite.LineAndCaller(create.Stack), IsController: true, Detail: "duplicate"}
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

// OtherIDs are the IDs under which a baseline or a saved file may know a race. If the blamed line is in a spec, the ID digests
// the name of that spec only while another spec of the file has an equal line.
type OtherIDs struct {
	// Former, if set, is the ID of earlier releases, which counted the equal lines of the whole file, and gave a crash no place.
	Former string
	// Alias is the ID that the race has once another spec gains an equal line, or once no other spec has one.
	Alias string
	// Superseded holds the IDs that earlier releases gave the race in any test, and that other mistakes may have shared with it.
	Superseded []string
}

// Supersede gives a race a more precise ID, with the others that Identify returns. All its earlier IDs still match.
func (r *Race) Supersede(id string, others OtherIDs) {
	earlier := slices.Concat(r.OtherIDs.Superseded, others.Superseded, []string{r.ID})
	slices.Sort(earlier)
	r.OtherIDs.Superseded = slices.DeleteFunc(slices.Compact(earlier), func(other string) bool { return other == id })
	r.ID = id
}

// Identity returns the IDs under which the user may have saved or accepted the race.
func (r *Race) Identity() ids.FindingIdentity {
	identity := ids.FindingIdentity{ID: r.ID, Superseded: r.OtherIDs.Superseded, Alias: r.OtherIDs.Alias}
	identity.Tests = append([]string{r.Test.Name}, r.Also...)
	if r.OtherIDs.Former != "" {
		identity.Former = []string{r.OtherIDs.Former}
	}
	return identity
}

// Identify returns the ID of a race. It digests the text of lines and not their numbers, so it survives edits elsewhere.
//
// The suites of several packages may reach one line, and fail there for different reasons. So the ID also digests the suite's
// package, unless the outermost blamed line is in that package.
func Identify(s *suite.BuiltSuite, r *Race, b BlamedCode) (id string, others OtherIDs) {
	id, others = identifyLines(s, r, b)
	file := b.Lines[len(b.Lines)-1].File
	if file == "" || path.Dir(file) == path.Clean(s.Package()) {
		return id, others
	}
	others.Superseded = []string{id}
	return ids.OfMistake("suite", s.Package(), id), others
}

func identifyLines(s *suite.BuiltSuite, r *Race, b BlamedCode) (id string, others OtherIDs) {
	class := "suite race"
	if b.IsController {
		class = "suite bug"
	}
	file := b.Lines[0].File
	if filepath.IsAbs(file) { // the folder of a library differs between machines
		file = filepath.Base(file)
	}
	digest := func(what string) string { return ids.OfMistake(class, file, what+b.Detail) }
	if b.Lines[0].File == "" {
		return digest(s.Package() + " " + r.Test.Name), OtherIDs{}
	}
	if b.helper != "" {
		return digest(b.helper), OtherIDs{}
	}
	var inFile, inSpec, withSpec string
	isInSeveralSpecs := false
	for _, f := range b.Lines {
		line := locateInSpec(s, f)
		inFile += TextOf(s, f) + "\n"
		inSpec += line.text + "\n"
		withSpec += line.spec + line.text + "\n"
		isInSeveralSpecs = isInSeveralSpecs || line.isInOtherSpec
	}
	switch {
	case isInSeveralSpecs:
		return digest(withSpec), OtherIDs{Former: digest(inFile), Alias: digest(inSpec)}
	case withSpec != inSpec:
		return digest(inSpec), OtherIDs{Alias: digest(withSpec)}
	}
	return digest(inSpec), OtherIDs{}
}

// TextOf returns the name that LineNames gives to a line.
func TextOf(s *suite.BuiltSuite, f wire.StackLine) string {
	names := LineNames(s.Module, f.File)
	if f.Line < 1 || f.Line > len(names) { // without the file, the number has to do
		return strconv.Itoa(f.Line)
	}
	return names[f.Line-1]
}

// LineNames names each line of a file by its text, and by how many equal lines precede it. Such a name survives an edit elsewhere.
func LineNames(module suite.Module, file string) (names []string) {
	source, _ := os.ReadFile(module.Absolute(file)) // a missing file is an empty one
	counts := map[string]int{}
	for line := range strings.SplitSeq(string(source), "\n") {
		text := tokensOf(line)
		names = append(names, text+strconv.Itoa(counts[text]))
		counts[text]++
	}
	return names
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
