package discover

import (
	"bytes"
	"fmt"
	"regexp"
)

var (
	// fence is a block of code in Markdown.
	codeBlock = regexp.MustCompile("(?ms)^([ \t]*)```[^\n]*\n(.*?)^[ \t]*```")
	// here is what a shell passes to kubectl in such a block.
	hereDocument = regexp.MustCompile(`(?ms)<<-?\s*['"]?EOF['"]?[^\n]*\n(.*?)^[ \t]*EOF`)
)

// shownIn are the objects in a text of Markdown. Each block counts as a file of its own, so
// that what it has beside an example belongs to that.
func markdownObjects(from string, text []byte) (all []Object) {
	for _, at := range codeBlock.FindAllSubmatchIndex(text, -1) {
		indent, block := text[at[2]:at[3]], text[at[4]:at[5]]
		if !bytes.Contains(block, []byte("apiVersion:")) {
			continue
		}
		if len(indent) > 0 {
			block = bytes.ReplaceAll(append([]byte("\n"), block...), append([]byte("\n"), indent...), []byte("\n"))
		}
		from := fmt.Sprintf("%s:%d", from, 1+bytes.Count(text[:at[4]], []byte("\n")))
		passed := hereDocument.FindAllSubmatch(block, -1)
		for _, p := range passed {
			all = append(all, concreteObjects(from, p[1])...)
		}
		if len(passed) == 0 {
			all = append(all, concreteObjects(from, block)...)
		}
	}
	return all
}
