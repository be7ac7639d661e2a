package bugreport

import (
	"html"
	"regexp"
	"slices"
	"strings"
)

// A setting says what surrounds a line, and so how much it must look like a log line to count as one.
type setting int

const (
	inProse  setting = iota // only with a logger's header
	inSource                // the same, in a block of a programming language
	inCode                  // also bare text
)

var (
	sourceLanguages = []string{"go", "golang", "diff", "patch", "js", "javascript", "python", "py", "java", "hcl", "mermaid", "dockerfile", "makefile", "yaml", "yml"}

	htmlTag    = regexp.MustCompile(`(?i)<summary>.*</summary>|</?(details|summary|p|br|blockquote)( open)? ?/?>|<!--.*?-->`)
	preTag     = regexp.MustCompile(`(?i)<pre( [^>]*)?>(<code( [^>]*)?>)?|(</code>)?</pre>`)
	codeSpan   = regexp.MustCompile("```(.+?)```|``(.+?)``|`([^`]+)`|<code>(.+?)</code>")
	listMarker = regexp.MustCompile(`^\s*([-*+]|\d+[.)]) +`)
)

// markdown removes the markup from the lines of one file and passes their content on.
type markdown struct {
	block block
	plain bool // the file is a log, not a document

	fence    string // the marker that opened the current block, or "<pre>"
	quotes   int    // the depth of quotation at that marker
	setting  setting
	indented bool // in an indented code block
	text     bool // the previous line was not blank
	comment  bool // in an HTML comment
}

func (m *markdown) add(at ReportPosition, line string) {
	switch {
	case m.fence != "":
		line, _ = unquote(line, m.quotes)
		m.addFenced(at, line)
	case m.block.inValue():
		m.block.add(at, line, inCode)
	case m.comment:
		m.comment = !strings.Contains(line, "-->")
	default:
		if !m.block.inObject() || strings.HasPrefix(line, ">") {
			line, m.quotes = unquote(line, len(line))
		}
		m.addUnfenced(at, line)
	}
}

// unquote removes at most limit quotation markers and returns their number.
func unquote(line string, limit int) (string, int) {
	n := 0
	for ; n < limit; n++ {
		rest, ok := strings.CutPrefix(strings.TrimLeft(line, " "), ">")
		if !ok {
			break
		}
		line = strings.TrimPrefix(rest, " ")
	}
	return line, n
}

func (m *markdown) addFenced(at ReportPosition, line string) {
	closed := false
	if m.fence == "<pre>" {
		closed = strings.Contains(strings.ToLower(line), "</pre>")
		line = html.UnescapeString(preTag.ReplaceAllString(htmlTag.ReplaceAllString(line, ""), ""))
	} else if rest, ok := strings.CutSuffix(strings.TrimRight(line, " \t"), m.fence); ok {
		line, closed = strings.TrimRight(rest, m.fence[:1]), true
	}
	if !closed || strings.TrimSpace(line) != "" {
		m.block.add(at, line, m.setting)
	}
	if closed {
		m.block.end()
		m.fence, m.text = "", false
	}
}

// open starts a fenced block if the line opens one.
func (m *markdown) open(at ReportPosition, line string) bool {
	if strings.Contains(line, "<pre") && preTag.MatchString(line) {
		m.block.end()
		m.fence, m.setting = "<pre>", inCode
		m.addFenced(at, line[preTag.FindStringIndex(line)[0]:])
		return true
	}
	i := strings.Index(line, "```")
	if strings.HasPrefix(strings.TrimSpace(line), "~~~") {
		i = strings.Index(line, "~~~")
	}
	if i < 0 {
		return false
	}
	info := strings.TrimLeft(line[i:], line[i:i+1])
	fence := line[i : len(line)-len(info)]
	info = strings.TrimSpace(info)
	hasContent := strings.ContainsAny(info, " \t{:")
	if strings.Contains(info, fence) || hasContent && strings.TrimSpace(line[:i]) != "" {
		return false
	}
	m.block.end()
	m.fence, m.setting = fence, inCode
	if slices.Contains(sourceLanguages, strings.ToLower(info)) {
		m.setting = inSource
	}
	if hasContent {
		m.block.add(at, info, inCode)
	}
	return true
}

func (m *markdown) addUnfenced(at ReportPosition, line string) {
	afterText := m.text
	m.text = strings.TrimSpace(line) != ""
	if startsRecord(line, inProse) {
		m.block.add(at, line, inProse)
		return
	}
	if m.block.continuesObject(line) && indentOf(line) > 0 {
		m.block.add(at, line, inProse)
		return
	}
	if m.open(at, line) {
		return
	}
	if strings.Contains(line, "<") {
		line = htmlTag.ReplaceAllString(line, "")
		line, _, m.comment = strings.Cut(line, "<!--")
	}
	if m.text {
		m.indented = (m.indented || !afterText) && (strings.HasPrefix(line, "    ") || strings.HasPrefix(line, "\t"))
	}
	if m.plain || m.indented {
		m.block.add(at, line, inCode)
		return
	}
	if item := listMarker.ReplaceAllString(line, ""); item != line && startsRecord(item, inProse) {
		line = item
	}
	if !m.block.add(at, line, inProse) {
		m.block.addMentions(line)
		m.addSpans(at, line)
	}
}

// addSpans passes on the inline code of a line of prose.
func (m *markdown) addSpans(at ReportPosition, line string) {
	for _, groups := range codeSpan.FindAllStringSubmatch(line, -1) {
		span := strings.TrimSpace(groups[1] + groups[2] + groups[3] + html.UnescapeString(groups[4]))
		m.block.secrets.learnText(span)
		// Short spans are mostly names and options.
		if startsRecord(span, inCode) || len(strings.Fields(span)) >= 4 {
			m.block.end()
			m.block.add(at, span, inCode)
			m.block.end()
		}
	}
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " \t")) }
