package objects

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// pipedInput matches the input that a shell command in a code block passes to kubectl: a here-document, or the quoted
// argument of echo.
var pipedInput = regexp.MustCompile(`(?ms)<<-?\s*['"]?EOF['"]?[^\n]*\n(.*?)^[ \t]*EOF|\becho\s+['"](\s*(?:apiVersion|kind):.*?)['"]\s*\|`)

// ParseMarkdown returns the objects in the code blocks of a Markdown file. Each block counts as a
// file of its own, named "file:line", so that a sample is created together with only the objects of
// its own block.
func ParseMarkdown(from string, text []byte) (all []RepositoryObject) {
	if !bytes.Contains(text, []byte("apiVersion:")) {
		return nil
	}
	for line, block := range repofile.CodeBlocks(text) {
		if !bytes.Contains(block, []byte("apiVersion:")) {
			continue
		}
		from := fmt.Sprintf("%s:%d", from, line)
		passed := pipedInput.FindAllSubmatch(block, -1)
		for _, p := range passed {
			all = append(all, ParseConcrete(from, slices.Concat(p[1], p[2]))...)
		}
		if len(passed) == 0 {
			all = append(all, ParseConcrete(from, block)...)
		}
	}
	return all
}
