package racegate

import (
	"os"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file compares source lines of the base with those of the working tree, in which the change has moved their numbers.

// A lineMap finds the lines of an earlier suite that the working tree has kept.
type lineMap struct {
	base, head *suite.BuiltSuite
	// kept holds the result of keptLines for each file.
	kept map[string]map[int]int
}

func newLineMap(base, head *suite.BuiltSuite) lineMap {
	return lineMap{base: base, head: head, kept: map[string]map[int]int{}}
}

// isSame reports whether a line of the base has become a line of the working tree, however many lines of the file have that text.
func (m lineMap) isSame(inBase, inHead wire.StackLine) bool {
	file := inBase.File
	if file != inHead.File {
		return false
	}
	if m.kept[file] == nil {
		m.kept[file] = keptLines(linesOf(m.base, file), linesOf(m.head, file))
	}
	line, isKept := m.kept[file][inBase.Line]
	return isKept && line == inHead.Line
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

// textOf returns a line, or its place if the suite has no such line.
func textOf(s *suite.BuiltSuite, at wire.StackLine) string {
	lines := linesOf(s, at.File)
	if at.Line < 1 || at.Line > len(lines) {
		return at.String()
	}
	return lines[at.Line-1]
}

func textAbove(s *suite.BuiltSuite, at wire.StackLine) string {
	at.Line--
	return textOf(s, at)
}

// isUnique reports whether no other line of the same file has the text of a line.
func isUnique(s *suite.BuiltSuite, at wire.StackLine) bool {
	text := textOf(s, at)
	return len(slices.DeleteFunc(linesOf(s, at.File), func(line string) bool { return line != text })) <= 1
}

// linesOf returns the lines of a file with single spaces between their words.
func linesOf(s *suite.BuiltSuite, file string) (lines []string) {
	text, _ := os.ReadFile(s.Module.Absolute(file)) // a missing file has no lines
	for line := range strings.Lines(string(text)) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}
