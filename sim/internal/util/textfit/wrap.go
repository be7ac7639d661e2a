package textfit

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// LongWords says what Wrap does with a word that is wider than a line.
type LongWords int

// The values of LongWords.
const (
	// KeepWords lets the line overflow, so that a path or a command can be copied.
	KeepWords LongWords = iota
	// BreakWords breaks the word, if possible between the parts of a path or of JSON.
	BreakWords
)

// Wrap breaks a line at spaces into lines of at most some columns, with one space between two words. Each line keeps the
// indentation of the first, and all but the first add hanging to it. Without a word, there is no line. Wrap masks secrets,
// because one that has spaces could not be found after a break.
func Wrap(line string, columns int, hanging string, long LongWords) (lines []string) {
	indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
	text := strings.Join(strings.Fields(mask.Text(line)), " ")
	for prefix := indent; text != ""; prefix = indent + hanging {
		length := lengthOfLine(text, columns-len(prefix), long)
		lines = append(lines, prefix+text[:length])
		text = strings.TrimPrefix(text[length:], " ")
	}
	return lines
}

// lengthOfLine returns the number of bytes in the first line of a text.
func lengthOfLine(text string, columns int, long LongWords) int {
	line, rest := Split(text, columns)
	if rest == "" || rest[0] == ' ' {
		return len(line)
	}
	if space := strings.LastIndexByte(line, ' '); space > 0 {
		return space
	}
	if long == KeepWords {
		word, _, _ := strings.Cut(text, " ")
		return len(word)
	}
	if mark := strings.LastIndexAny(line, ".,"); mark > len(line)/2 {
		return mark + 1
	}
	return len(line)
}
