package bugreport

import (
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A block groups consecutive lines of content into log records and objects.
type block struct {
	*collector
	record *record
	object *document
	table  bool // in a table that kubectl printed
	width  int  // the width at which a terminal wrapped an earlier record
}

// A record is one log message, which may span lines.
type record struct {
	origin ReportPosition
	pieces []string
	size   int
	bare   bool
	value  []string // the lines so far of a multi-line value of klog, or nil
	stack  stack
	closed bool // no more text follows, but a stack may
}

// minWrapWidth is the length below which a line is not taken for a wrapped one.
const minWrapWidth = 40

func (b *block) inValue() bool  { return b.record != nil && b.record.value != nil }
func (b *block) inObject() bool { return b.object != nil }

func (b *block) continuesObject(line string) bool { return b.object != nil && b.object.continues(line) }

// add consumes a line and reports whether it was more than prose.
func (b *block) add(at ReportPosition, line string, in setting) bool {
	if b.continuesObject(line) {
		if b.object.add(line); b.object.size > MaxObjectBytes {
			b.skipObject()
		}
		return true
	}
	b.endObject()
	if b.inValue() && b.record.addValue(line) {
		return true
	}
	text := strings.TrimSpace(line)
	content := stripRuntimePrefix(line)
	switch {
	case text == "":
		b.table = false
		if b.record != nil {
			b.record.closed = true
		}
	case b.record != nil && b.record.addStack(content):
	case startsRecord(text, in) && !b.record.awaits(text):
		b.start(at, strings.TrimLeft(line, " \t"), false)
	case startsDocument(line) && !b.record.awaits(text):
		b.endRecord()
		b.object = newDocument(at, line)
	case b.record.continues(text, in):
		b.record.add(line)
	default:
		b.endRecord()
		if in == inProse {
			return false
		}
		b.table = b.table && !command.MatchString(text) || tableHeader.MatchString(text)
		if in == inCode && !b.table && isBareMessage(text) {
			b.start(at, text, true)
		}
	}
	return true
}

func (b *block) start(at ReportPosition, text string, bare bool) {
	b.endRecord()
	b.table = false
	b.record = &record{origin: at, bare: bare}
	b.record.add(text)
}

// end closes a code block or a file.
func (b *block) end() {
	b.endObject()
	b.endRecord()
	b.table = false
	b.lines.endBlock()
}

func (b *block) endRecord() {
	if r := b.record; r != nil {
		b.record = nil
		if r.value != nil {
			r.addValue(">")
		}
		b.lines.add(r.origin, b.unwrap(r.pieces), r.bare, &r.stack)
	}
}

// unwrap joins the pieces of a record. A terminal breaks lines at a fixed width, even within a word. An editor
// or a mail program breaks them at a space, which it drops.
func (b *block) unwrap(pieces []string) string {
	if len(pieces) == 1 {
		return strings.TrimSpace(pieces[0])
	}
	width := utf8.RuneCountInString(pieces[0])
	fixed := len(pieces) > 2 || width == b.width || width%20 == 0 || width == 132
	for _, p := range pieces[1 : len(pieces)-1] {
		fixed = fixed && utf8.RuneCountInString(p) == width
	}
	if fixed && utf8.RuneCountInString(pieces[len(pieces)-1]) <= width {
		b.width = width
		return strings.TrimSpace(strings.Join(pieces, ""))
	}
	for i := range pieces {
		pieces[i] = strings.TrimSpace(pieces[i])
	}
	return strings.Join(pieces, " ")
}

func (r *record) add(piece string) {
	r.size += len(piece)
	if len(r.pieces) == 0 || r.size < maxLineBytes {
		r.pieces = append(r.pieces, piece)
	}
	if strings.HasSuffix(piece, "=<") {
		r.value = []string{}
	}
}

// addValue consumes a line of a value that klog prints as key=<, indented lines, and >.
func (r *record) addValue(line string) bool {
	rest, last := strings.CutPrefix(strings.TrimSpace(line), ">")
	if !last && (line == "" || indentOf(line) > 0) {
		r.size += len(line) + 1
		if r.size < maxLineBytes {
			r.value = append(r.value, strings.TrimPrefix(line, "\t"))
		}
		return true
	}
	if !last {
		rest = ""
	}
	n := len(r.pieces) - 1
	piece := strings.TrimSuffix(r.pieces[n], "<") + strconv.Quote(strings.Join(r.value, "\n")) + rest
	r.pieces[n], r.value = piece, nil
	if strings.HasSuffix(rest, "=<") && r.size < maxLineBytes {
		r.value = []string{}
	}
	return last
}

func (r *record) addStack(line string) bool {
	// The end of a wrapped line can look like the name of a function.
	if !r.closed && r.awaits(line) {
		return false
	}
	// A tool that merges logs puts the same names before the stack as before the message.
	for first, found := r.pieces[0], r.stack.add(line); !found; found = r.stack.add(line) {
		name, rest := cutWord(first)
		next, after := cutWord(line)
		if name != next || rest == "" || after == "" || startsRecord(line, inCode) {
			return false
		}
		first, line = rest, after
	}
	r.closed = true
	return true
}

// awaits reports whether the record stops within a JSON object or a string that text may continue.
func (r *record) awaits(text string) bool {
	if r == nil || r.closed || r.bare || len(r.pieces) > 200 || len(r.pieces[len(r.pieces)-1]) < minWrapWidth/2 {
		return false
	}
	var n nesting
	for _, p := range r.pieces {
		n.scan(p)
	}
	if !n.open() || strings.HasSuffix(r.pieces[len(r.pieces)-1], "...") {
		return false
	}
	h, body := parseHeader(text)
	return !h.certain() && !isJSONRecord(body) && !strings.HasPrefix(body, "time=")
}

// continues reports whether text, which has no header, is the rest of a wrapped line.
func (r *record) continues(text string, in setting) bool {
	if r == nil || r.closed || r.bare {
		return false
	}
	if r.awaits(text) {
		return !remark.MatchString(text)
	}
	last := r.pieces[len(r.pieces)-1]
	word, _, _ := strings.Cut(text, " ")
	switch {
	case remark.MatchString(text), command.MatchString(text), tableHeader.MatchString(text):
		return false
	case strings.HasSuffix(last, "}") && strings.Contains(strings.Join(r.pieces, ""), `{"`) && !strings.Contains(word, "="):
		return false
	case in == inProse && sentence.MatchString(text):
		return false
	}
	return len(last)+len(word) >= minWrapWidth && len(text) <= len(last)+len(word)+minWrapWidth/2
}

var (
	remark      = regexp.MustCompile(`^(#|//|<-|\^|---|\.\.\.|[\[(<](\.\.\.|snip|repeat|same|many|and so on))`)
	command     = regexp.MustCompile(`^(\S*[$%#>❯➜] |\[[^\]]*\][$#] |(sudo|kubectl|k|oc|helm|kustomize|kind|docker|make|git|go|curl|cat|grep|export|stern) )`)
	tableHeader = regexp.MustCompile(`^([A-Z][A-Z()/-]+( [A-Z]+)?\s{2,}){1,}[A-Z][A-Z()/ -]+$|^Type\s+(Reason|Status)\s`)
	sentence    = regexp.MustCompile(`^([A-Z][a-z]*,? [a-z]|\*\*|[-*] |\d+\. )`)
	sourceCode  = regexp.MustCompile(`:=|[!=]= |[{;,(]$|^[-+|}*]|^(func|return|if|for|var|defer|case) |^[\w.]+\(.*\)$|^[\w ./-]+:\s{2,}|^[\w.]+ = \S+\(|[│├└→]| -+> `)
	twoWords    = regexp.MustCompile(`[A-Za-z]{2,}[:,]? [A-Za-z]{2,}`)
)

// isBareMessage reports whether a line of a code block could be a log message whose header was removed.
func isBareMessage(text string) bool {
	text = strings.TrimLeft(text, ". ")
	return strings.Count(text, " ") >= 2 && twoWords.MatchString(text) &&
		!remark.MatchString(text) && !command.MatchString(text) && !sourceCode.MatchString(text)
}

// nesting tracks the braces and strings of JSON across lines.
type nesting struct {
	depth           int
	quoted, escaped bool
}

func (n *nesting) open() bool { return n.depth > 0 || n.quoted }

func (n *nesting) scan(s string) {
	for i := range len(s) {
		switch c := s[i]; {
		case n.escaped:
			n.escaped = false
		case c == '\\':
			n.escaped = true
		case c == '"':
			n.quoted = !n.quoted
		case c == '{' && !n.quoted:
			n.depth++
		case c == '}' && !n.quoted:
			n.depth--
		}
	}
}
