package racegate

import (
	"os"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A lineMap maps the source of an earlier suite to that of the working tree, in which the change has moved the numbers of lines.
type lineMap struct {
	base, head suite.Module
	files      map[string]*fileDiff
}

// A fileDiff compares the two versions of a file. A revision that lacks the file has no lines.
type fileDiff struct {
	before, after []string
	// kept maps the number of each line that the change leaves alone to its new number. isOld holds those new numbers.
	kept  map[int]int
	isOld map[int]bool
}

func newLineMap(base, head suite.Module) *lineMap {
	return &lineMap{base: base, head: head, files: map[string]*fileDiff{}}
}

func (m *lineMap) diffOf(file string) *fileDiff {
	if m.files[file] == nil {
		d := &fileDiff{before: linesOf(m.base, file), after: linesOf(m.head, file), isOld: map[int]bool{}}
		d.kept = keptLines(d.before, d.after)
		for _, line := range d.kept {
			d.isOld[line] = true
		}
		m.files[file] = d
	}
	return m.files[file]
}

// keptLines maps the number of each line that a diff leaves alone to its new number.
func keptLines(before, after []string) map[int]int {
	kept := map[int]int{}
	for _, block := range difflib.NewMatcherWithJunk(before, after, false, nil).GetMatchingBlocks() {
		for i := 1; i <= block.Size; i++ {
			kept[block.A+i] = block.B + i
		}
	}
	return kept
}

// linesOf returns the lines of a file with single spaces between their words.
func linesOf(module suite.Module, file string) (lines []string) {
	text, _ := os.ReadFile(module.Absolute(file)) // a missing file has no lines
	for line := range strings.Lines(string(text)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

// isKept reports whether a line of the base has become a line of the working tree, however many lines of the file have that text.
// Two failures without any line count as the same too.
func (m *lineMap) isKept(inBase, inHead wire.StackLine) bool {
	if inBase.File != inHead.File {
		return false
	}
	line, isKept := m.diffOf(inBase.File).kept[inBase.Line]
	if isKept {
		return line == inHead.Line
	}
	return inBase.File == ""
}

// isGone reports whether the change has edited, moved or removed a line of the base.
func (m *lineMap) isGone(inBase wire.StackLine) bool {
	return inBase.File != "" && m.diffOf(inBase.File).kept[inBase.Line] == 0
}

// isNew reports whether the change has edited, moved or added a line of the working tree.
func (m *lineMap) isNew(inHead wire.StackLine) bool {
	return inHead.File != "" && !m.diffOf(inHead.File).isOld[inHead.Line]
}

// mayBeSame is like isKept, but also accepts a new line for one that is gone.
func (m *lineMap) mayBeSame(inBase, inHead wire.StackLine) bool {
	mayBeEdited := m.isGone(inBase) && m.isNew(inHead)
	return mayBeEdited || m.isKept(inBase, inHead)
}

// texts returns the source of some lines of the base, and that of some lines of the working tree.
func (m *lineMap) texts(inBase, inHead []wire.StackLine) (before, after string) {
	for _, at := range inBase {
		before += lineAt(m.diffOf(at.File).before, at.Line) + "\n"
	}
	for _, at := range inHead {
		after += lineAt(m.diffOf(at.File).after, at.Line) + "\n"
	}
	return before, after
}

func lineAt(lines []string, number int) string {
	if number < 1 || number > len(lines) {
		return ""
	}
	return lines[number-1]
}

// keepsPlace reports whether the change has left a place of the base alone, and whether that is a given place of the working tree.
func (m *lineMap) keepsPlace(inBase, inHead codePlace) bool {
	if inBase.action != inHead.action {
		return false
	}
	if inHead.action != runsGoroutine {
		return slices.EqualFunc(inBase.lines, inHead.lines, m.isKept)
	}
	// The points of a goroutine show more or fewer callers of its go statement. A missing caller stands for any unchanged one.
	common := min(len(inBase.lines), len(inHead.lines))
	hasChangedCaller := slices.ContainsFunc(inBase.lines[common:], m.isGone) || slices.ContainsFunc(inHead.lines[common:], m.isNew)
	return !hasChangedCaller && slices.EqualFunc(inBase.lines[:common], inHead.lines[:common], m.isKept)
}

// mayReplace reports whether the change may have made one place of another: by editing or moving its lines, or by giving its
// innermost line another caller.
func (m *lineMap) mayReplace(inBase, inHead codePlace) bool {
	if inBase.action != inHead.action || len(inBase.lines) == 0 || len(inHead.lines) == 0 {
		return false
	}
	haveCallers := len(inBase.lines) > 1 && len(inHead.lines) > 1
	if inBase.action == runsGoroutine && haveCallers && m.isKept(inBase.lines[0], inHead.lines[0]) {
		return m.hasEditOf(inBase.lines[1:], inHead.lines[1:]) // one helper starts goroutines for unrelated work
	}
	isEdited := slices.ContainsFunc(inBase.lines, m.isGone) && slices.ContainsFunc(inHead.lines, m.isNew)
	return isEdited || m.isKept(inBase.lines[0], inHead.lines[0])
}

// hasEditOf reports whether the change has recognizably turned one of some lines of the base into one of some lines of the working tree.
func (m *lineMap) hasEditOf(inBase, inHead []wire.StackLine) bool {
	return slices.ContainsFunc(inBase, func(before wire.StackLine) bool {
		return slices.ContainsFunc(inHead, func(after wire.StackLine) bool { return m.isEditedOrMoved(before, after) })
	})
}

// isEditedOrMoved reports whether the change has edited a line within its function, or has moved it with its text.
func (m *lineMap) isEditedOrMoved(inBase, inHead wire.StackLine) bool {
	before, after := m.texts([]wire.StackLine{inBase}, []wire.StackLine{inHead})
	isRecognizable := before == after || suite.TopFunction(inBase) == suite.TopFunction(inHead)
	return isRecognizable && m.isGone(inBase) && m.isNew(inHead)
}

// replacements pairs the places of one test that only the working tree has with those that only the base has. The result holds
// the key of the base's place for the key of each paired place.
//
// Each removed place stands for at most one added place, the one with the most similar text. So an edited line keeps its old race,
// and a second line that the same change adds beside it is new.
func (m *lineMap) replacements(before, after []codePlace) map[string]string {
	removed, inBase := byKeys(before)
	added, inHead := byKeys(after)
	keptInBase := func(p codePlace) bool {
		return slices.ContainsFunc(after, func(other codePlace) bool { return m.keepsPlace(p, other) })
	}
	keptInHead := func(p codePlace) bool {
		return slices.ContainsFunc(before, func(other codePlace) bool { return m.keepsPlace(other, p) })
	}
	removed = slices.DeleteFunc(removed, func(key string) bool { return keptInBase(inBase[key]) })
	added = slices.DeleteFunc(added, func(key string) bool { return keptInHead(inHead[key]) })
	return specs.PairBest(added, removed, func(a, r string) (float64, bool) {
		return replay.Likeness(m.texts(inBase[r].lines, inHead[a].lines)), m.mayReplace(inBase[r], inHead[a])
	})
}

// byKeys returns the different keys of some places in their order, and the place of each key.
func byKeys(all []codePlace) (keys []string, places map[string]codePlace) {
	places = map[string]codePlace{}
	for _, p := range all {
		if _, isListed := places[p.key()]; !isListed {
			keys = append(keys, p.key())
			places[p.key()] = p
		}
	}
	return keys, places
}
