package repofile

import (
	"bytes"
	"iter"
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

var (
	// codeBlock matches a fenced code block in Markdown, however deeply it is indented. A parser of CommonMark would miss
	// some, such as those in the tabs and notes of MkDocs.
	codeBlock  = regexp.MustCompile("(?ms)^([ \t]*)```[^\n]*\n(.*?)^[ \t]*```")
	inlineCode = regexp.MustCompile("`+([^`\n]+)`+")
)

// foundBlocks caches the matches of codeBlock. One command may discover several revisions, which share most files.
var foundBlocks memo.Memo[memo.Hash, [][]int]

// CodeBlocks yields the number of the first line and the text of each code block of a Markdown text, without the
// indentation of its fence.
func CodeBlocks(text []byte) iter.Seq2[int, []byte] {
	blocks, _ := foundBlocks.Get(memo.Text(text), func() ([][]int, error) { return codeBlock.FindAllSubmatchIndex(text, -1), nil })
	return func(yield func(int, []byte) bool) {
		line, counted := 1, 0
		for _, at := range blocks {
			indent, block := text[at[2]:at[3]], text[at[4]:at[5]]
			if len(indent) > 0 {
				block = bytes.ReplaceAll(append([]byte("\n"), block...), append([]byte("\n"), indent...), []byte("\n"))
			}
			line += bytes.Count(text[counted:at[4]], []byte("\n"))
			counted = at[4]
			if !yield(line, block) {
				return
			}
		}
	}
}

// CodeLines returns the lines of the code blocks of a Markdown text, followed by its inline code.
func CodeLines(text string) (lines []string) {
	text = strings.ReplaceAll(text, "\\\n", " ")
	for _, block := range codeBlock.FindAllStringSubmatch(text, -1) {
		lines = append(lines, strings.Split(block[2], "\n")...)
	}
	for _, code := range inlineCode.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		lines = append(lines, code[1])
	}
	return lines
}
