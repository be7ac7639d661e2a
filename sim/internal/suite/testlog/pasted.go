package testlog

import (
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// A LooseText is the text of a report that names a test, and has no message in the format of a test runner.
type LooseText struct {
	// Messages holds the parts that may be a pasted failure message. It is empty if the report has only prose.
	Messages []PastedMessage
	// IsGuess reports that Messages are merely set as code, so that they may also be commands or logs.
	IsGuess bool
	// isAboutTest reports that a heading names the test, or that a line has nothing but its name.
	isAboutTest bool
	// words are the stableWords of the whole report.
	words []string
}

// A PastedMessage is a part of a LooseText. Its text is not redacted.
type PastedMessage struct {
	At   bugreport.ReportPosition
	Text string
}

// HasMessage reports whether the text, which may be nil, has more than prose.
func (t *LooseText) HasMessage() bool { return t != nil && len(t.Messages) > 0 }

// hasCertainMessage reports whether the text, which may be nil, has the message of a failed test.
func (t *LooseText) hasCertainMessage() bool { return t.HasMessage() && !t.IsGuess }

// addLooseText gives the text of the report to the failures that have no message.
func (l *TestLog) addLooseText(checkout *Modules) {
	hasDetails := func(f *LoggedFailure) bool {
		return f.Messages != nil || f.DataRaces != nil || f.TimedOut || f.Name == ""
	}
	if len(l.Failures) == 0 || l.fragments.text == nil || slices.ContainsFunc(l.Failures, hasDetails) {
		return
	}
	r := looseReader{tests: l.Failures, formats: checkout.failureFormats(l.Failures[0])}
	text := r.read(l.fragments.text)
	if text.IsGuess && l.HasTests { // the code blocks hold a runner's output
		text.Messages = nil
	}
	for _, f := range l.Failures {
		f.Loose = text
	}
}

// A looseReader finds the messages in the lines of a report.
type looseReader struct {
	tests []*LoggedFailure
	// formats are the texts with which the package's tests fail.
	formats          []string
	certain, guessed []PastedMessage
}

func (r *looseReader) read(lines []reportLine) *LooseText {
	text := &LooseText{}
	var paragraph []reportLine
	for _, line := range lines {
		text.words = append(text.words, stableWords(line.text)...)
		namesTest := r.namesTest(line.text)
		if namesTest && (strings.HasPrefix(line.text, "#") || r.isOnlyName(line.text)) {
			text.isAboutTest = true
		}
		if namesTest || !continues(paragraph, line) {
			r.readParagraph(paragraph)
			paragraph = nil
		}
		if namesTest {
			r.readProse(line)
		} else {
			paragraph = append(paragraph, line)
		}
	}
	r.readParagraph(paragraph)
	text.Messages = r.certain
	if r.certain == nil {
		text.Messages = r.guessed
		text.IsGuess = true
	}
	return text
}

// continues reports whether no empty line and no fence is between a paragraph and a line.
func continues(paragraph []reportLine, line reportLine) bool {
	if len(paragraph) == 0 {
		return true
	}
	next := paragraph[len(paragraph)-1].at
	next.Line++
	return line.at == next
}

func (r *looseReader) namesTest(text string) bool {
	words := spacedWords(text)
	return slices.ContainsFunc(r.tests, func(f *LoggedFailure) bool {
		name := f.Name
		if f.Kind == GoTest {
			name, _, _ = strings.Cut(name, "/")
		}
		return strings.Contains(words, spacedWords(name))
	})
}

func (r *looseReader) isOnlyName(text string) bool {
	return slices.ContainsFunc(r.tests, func(f *LoggedFailure) bool {
		return spacedWords(strings.TrimPrefix(text, f.Package)) == spacedWords(f.Name)
	})
}

var (
	// matcherValue matches the line in which Gomega prints a value after its type, such as "<int>: 5".
	matcherValue = regexp.MustCompile(`^<[^<>]+>:( |$)`)
	listItem     = regexp.MustCompile(`^([-*+]|\d+\.) `)
	inlineCode   = regexp.MustCompile("`[^`]+`")
)

// codeIndent is the indentation that makes a line code in Markdown.
const codeIndent = 4

func (r *looseReader) readParagraph(lines []reportLine) {
	if i := slices.IndexFunc(lines, func(l reportLine) bool { return matcherValue.MatchString(l.text) }); i >= 0 {
		r.certain = withMessage(r.certain, lines[startOfMessage(lines, i):]...)
		return
	}
	code := slices.IndexFunc(lines, func(l reportLine) bool { return l.isFenced || l.indent >= codeIndent })
	isList := code >= 0 && !lines[0].isFenced && slices.ContainsFunc(lines[:code+1], func(l reportLine) bool { return listItem.MatchString(l.text) })
	if code < 0 || isList {
		code = len(lines)
	}
	for _, line := range lines[:code] {
		r.readProse(line)
	}
	for _, line := range lines[code:] {
		if r.formatIn(line.text) != "" {
			r.certain = withMessage(r.certain, line)
		}
	}
	r.guessed = withMessage(r.guessed, lines[code:]...)
}

// startOfMessage returns the first line of the message that has a matcher's value in a line. The line before a value
// always belongs to the message. A line that is further left, or that introduces the message with a colon, does not.
func startOfMessage(lines []reportLine, value int) int {
	start := max(value-1, 0)
	for start > 0 && lines[start-1].indent >= lines[start].indent && !strings.HasSuffix(lines[start-1].text, ":") {
		start--
	}
	return start
}

func (r *looseReader) readProse(line reportLine) {
	if format := r.formatIn(line.text); format != "" {
		r.certain = withMessage(r.certain, reportLine{at: line.at, text: format})
	}
	for _, code := range inlineCode.FindAllString(line.text, -1) {
		isPhrase := len(strings.Fields(code)) >= minMessageWords
		if isPhrase && !r.namesTest(code) {
			r.guessed = withMessage(r.guessed, reportLine{at: line.at, text: strings.Trim(code, "`")})
		}
	}
}

// formatIn returns the first of the formats whose words a line has, or "".
func (r *looseReader) formatIn(line string) string {
	words := stableWords(line)
	for _, format := range r.formats {
		if quotes(words, stableWords(format)) {
			return format
		}
	}
	return ""
}

// withMessage adds some lines as one message, unless they are too short to tell failures apart.
func withMessage(all []PastedMessage, lines ...reportLine) []PastedMessage {
	var texts []string
	for _, line := range lines {
		texts = append(texts, line.text)
	}
	text := strings.Join(texts, "\n")
	if len(firstWords(text)) < minMessageWords {
		return all
	}
	return append(all, PastedMessage{At: lines[0].at, Text: text})
}

var formatVerb = regexp.MustCompile(`%[-+# 0-9.]*[a-zA-Z]`)

// failureFormats returns the texts that the test files of a test's package pass to calls such as t.Fatalf, without their verbs.
func (c *Modules) failureFormats(f *LoggedFailure) (formats []string) {
	found, _ := c.Find(f, "") // Choose reports a test that is gone
	for _, test := range found {
		for _, file := range c.tests[test.Dir] {
			formats = append(formats, failureFormatsIn(c.read(file))...)
		}
	}
	return formats
}

func failureFormatsIn(source []byte) (formats []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	called := ""
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.STRING && failingCall.MatchString(called) {
			format, _ := strconv.Unquote(text) // a malformed literal has no words
			format = formatVerb.ReplaceAllString(format, "…")
			if len(stableWords(format)) >= minMessageWords {
				formats = append(formats, format)
			}
		}
		if kind != token.LPAREN {
			called = text
		}
	}
	return formats
}
