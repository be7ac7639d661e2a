package testlog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// fragments are the parts of a report that only a checkout can give a meaning. TestLog.Complete uses them.
type fragments struct {
	// lines may mention a test.
	lines []reportLine
	// text may have a pasted message.
	text []reportLine
	// unconfirmed holds the messages and panics that no verdict belongs to.
	unconfirmed []*LoggedFailure
	// specOfV1 is the first failed spec of Ginkgo v1, or nil.
	specOfV1 *LoggedFailure
	// packageVerdict is the last line that says that a package has failed.
	packageVerdict bugreport.ReportPosition
	// fences holds the lines that begin or end a code block, by file.
	fences map[string][]int
	// areOnlyEvidence reports that the log had no failure before TestLog.Complete.
	areOnlyEvidence bool
}

// maxFences bounds the memory for the code blocks of one file.
const maxFences = 1000

func (f *fragments) addFence(at bugreport.ReportPosition) {
	if f.fences == nil {
		f.fences = map[string][]int{}
	}
	if len(f.fences[at.File]) < maxFences {
		f.fences[at.File] = append(f.fences[at.File], at.Line)
	}
}

// inOneBlock reports whether two lines are in one file, and no code block begins or ends between them.
func (f *fragments) inOneBlock(a, b bugreport.ReportPosition) bool {
	beforeA, _ := slices.BinarySearch(f.fences[a.File], a.Line)
	beforeB, _ := slices.BinarySearch(f.fences[b.File], b.Line)
	return a.File == b.File && beforeA == beforeB
}

// A reportLine is a line that is not empty, without its indentation.
type reportLine struct {
	at   bugreport.ReportPosition
	text string
	// isAlone reports that the file has no other line.
	isAlone bool
	// indent is the width of the indentation, and isFenced reports that the line is in a code block.
	indent   int
	isFenced bool
}

// maxReportLines bounds the lines of one file's prose, and those of its code blocks. People name a test early.
const maxReportLines = 200

// A document collects the lines of one file.
type document struct {
	prose, code        []reportLine
	hasBlocks, inBlock bool
}

func (d *document) add(line reportLine) {
	switch {
	case line.text == "":
	case strings.HasPrefix(line.text, "```") && strings.Count(line.text, "```") == 1:
		d.hasBlocks = true
		d.inBlock = !d.inBlock
	case d.inBlock && len(d.code) < maxReportLines:
		line.isFenced = true
		d.code = append(d.code, line)
	case !d.inBlock && len(d.prose) < maxReportLines:
		d.prose = append(d.prose, line)
	}
}

// authorsLines returns the lines in which a name counts. The output of a test runner is left out, because it also names
// the tests that pass.
func (d *document) authorsLines(hasTests bool) []reportLine {
	switch {
	case !hasTests:
		all := slices.Concat(d.prose, d.code)
		if len(all) == 1 {
			all[0].isAlone = true
		}
		return all
	case d.hasBlocks:
		return d.prose
	case len(d.prose) > 0 && strings.HasPrefix(d.prose[0].text, "# "):
		return d.prose[:1]
	}
	return nil
}

// looseLines returns the lines among which a person may have pasted a message, in their order.
func (d *document) looseLines(hasTests bool) []reportLine {
	if hasTests && !d.hasBlocks {
		return nil
	}
	return slices.SortedFunc(slices.Values(slices.Concat(d.prose, d.code)), func(a, b reportLine) int { return a.at.Line - b.at.Line })
}

// indentOf returns the width of a line's indentation.
func indentOf(line string) int {
	indentation := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	return len(indentation) + strings.Count(indentation, "\t")*(codeIndent-1)
}

// keepUnconfirmed keeps the messages that still lack a verdict at the end of a code block, a file or a failed package.
func (s *stream) keepUnconfirmed(pkg string) {
	all := []*LoggedFailure{s.tests.crash, s.specs.unclosed(), s.tests.running[""]}
	if f := s.tests.current; f != nil && s.tests.running[f.Name] == f && slices.ContainsFunc(f.Messages, func(m *Message) bool { return m.IsFailure }) {
		all = append(all, f)
	}
	kept := &s.log.fragments
	for _, f := range all {
		if f == nil {
			continue
		}
		f.Package = cmp.Or(f.Package, pkg)
		if len(kept.unconfirmed) < maxFailures && !slices.Contains(kept.unconfirmed, f) {
			kept.unconfirmed = append(kept.unconfirmed, f)
		}
	}
}

// unclosed returns the failure of a message that lacks its line "In [It] at:", or nil. Such a message may quote a line,
// as in "The function passed to Eventually failed at a_test.go:22".
func (s *specs) unclosed() *LoggedFailure {
	if s.state != inMessage {
		return nil
	}
	for field := range strings.FieldsSeq(s.open.Text) {
		if place, _, ok := cutPlace(field); ok {
			s.open.quoted = place
			break
		}
	}
	return &LoggedFailure{Origin: s.openedAt, Kind: Spec, Package: s.folder, Shuffle: s.shuffle, Messages: []*Message{s.open}, mention: s.mentioned}
}
