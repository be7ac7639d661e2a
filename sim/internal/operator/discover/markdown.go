package discover

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/recent"
)

var (
	// codeBlock matches a fenced code block in Markdown.
	codeBlock = regexp.MustCompile("(?ms)^([ \t]*)```[^\n]*\n(.*?)^[ \t]*```")
	// pipedInput matches the input that a shell command in such a block passes to kubectl: a here-document, or the
	// quoted argument of echo.
	pipedInput = regexp.MustCompile(`(?ms)<<-?\s*['"]?EOF['"]?[^\n]*\n(.*?)^[ \t]*EOF|\becho\s+['"](\s*(?:apiVersion|kind):.*?)['"]\s*\|`)
)

// codeBlocks caches the matches of codeBlock, for the same reason as splitTexts.
var codeBlocks recent.Memo[recent.Hash, [][]int]

// markdownObjects returns the objects in the code blocks of a Markdown file. Each block counts as a
// file of its own, named "file:line", so that a sample is created together with only the objects of
// its own block.
func markdownObjects(from string, text []byte) (all []RepositoryObject) {
	if !bytes.Contains(text, []byte("apiVersion:")) {
		return nil
	}
	blocks, _ := codeBlocks.Get(recent.Text(text), func() ([][]int, error) { return codeBlock.FindAllSubmatchIndex(text, -1), nil })
	for _, at := range blocks {
		indent, block := text[at[2]:at[3]], text[at[4]:at[5]]
		if !bytes.Contains(block, []byte("apiVersion:")) {
			continue
		}
		if len(indent) > 0 {
			block = bytes.ReplaceAll(append([]byte("\n"), block...), append([]byte("\n"), indent...), []byte("\n"))
		}
		from := fmt.Sprintf("%s:%d", from, 1+bytes.Count(text[:at[4]], []byte("\n")))
		passed := pipedInput.FindAllSubmatch(block, -1)
		for _, p := range passed {
			all = append(all, concreteObjects(from, slices.Concat(p[1], p[2]))...)
		}
		if len(passed) == 0 {
			all = append(all, concreteObjects(from, block)...)
		}
	}
	return all
}
