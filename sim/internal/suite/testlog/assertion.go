package testlog

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// An Assertion is a message of the log that may be the test's failure.
type Assertion struct {
	Text string
	// Lines holds the failing line and its nearest callers, as far as they are in the checkout.
	Lines []LocatedLine
	// HasMoved reports that the checkout has something else at these lines than the log's commit had.
	HasMoved bool
	// isNamed reports that the first line is the one that the message names, and not one of its stack.
	isNamed  bool
	checkout *Modules
}

// A LocatedLine is in one of Files. There are several if the log has only the base name of a helper's file.
type LocatedLine struct {
	Files  []string
	Number int
}

func (l LocatedLine) String() string {
	if len(l.Files) > 1 {
		return LogPlace{File: path.Base(l.Files[0]), Line: l.Number}.String()
	}
	return LogPlace{File: l.Files[0], Line: l.Number}.String()
}

// maxLines bounds Assertion.Lines. Each further caller is one more line that may have moved.
const maxLines = 3

var (
	loggingCall = regexp.MustCompile(`^(Logf?|Info|By|Print.*)$`)
	failingCall = regexp.MustCompile(`^(Fatal|Error)f?$`)
	nodeCall    = regexp.MustCompile(`(It|Specify|Entry|Each|All|Cleanup)$`)
)

// Assertions returns the messages that may be the failure, the likeliest first.
func (t *LocatedTest) Assertions() []*Assertion {
	var certain, possible, moved []*Assertion
	for _, m := range t.Messages {
		switch a := t.assertion(m); {
		case m.IsFailure:
			certain = append(certain, a)
		case a.Lines == nil || strings.Contains(m.Text, `"msg"=`): // testr prints the logs of controllers as messages
		case a.HasMoved:
			moved = append(moved, a)
		case t.calls(a.Lines[0], failingCall.MatchString):
			certain = append(certain, a)
		default:
			possible = append(possible, a)
		}
	}
	switch {
	case certain != nil && t.TimedOut: // Ginkgo adds the assertion that the timeout has ended
		return certain
	case certain != nil: // later failures are mostly consequences
		return certain[:1]
	case possible == nil:
		possible = moved
	}
	slices.Reverse(possible) // Fatal ends a test
	return possible
}

func (t *LocatedTest) assertion(m *Message) *Assertion {
	a := &Assertion{Text: m.Text, checkout: t.Checkout}
	for _, p := range t.failingLines(m) {
		l := t.line(p)
		if len(l.Files) == 0 || len(a.Lines) == maxLines ||
			slices.ContainsFunc(a.Lines, func(known LocatedLine) bool {
				return known.Number == l.Number && slices.Contains(known.Files, l.Files[0])
			}) {
			continue
		}
		mayPanic := a.Lines == nil && p != m.Place // any line can
		a.HasMoved = a.HasMoved || t.isShifted(l) || !t.mayFailAt(l, mayPanic)
		a.Lines, a.isNamed = append(a.Lines, l), a.isNamed || p == m.Place
	}
	return a
}

// failingLines returns the lines that are on the test's stack when it fails with a message, innermost first.
func (t *LocatedTest) failingLines(m *Message) []LogPlace {
	for _, file := range t.line(m.quoted).Files {
		for _, poll := range t.Checkout.parse(file).polls {
			if poll.contains(m.quoted.Line) { // the polled function has returned by then
				return []LogPlace{{m.quoted.File, poll.from}}
			}
		}
	}
	isPlace := func(p LogPlace) bool { return p.Line == m.Place.Line && path.Base(p.File) == path.Base(m.Place.File) }
	if t.Kind == GoTest && m.Place.File != "" && !slices.ContainsFunc(m.Stack, isPlace) {
		return []LogPlace{m.Place} // the stack is that of another goroutine, as with testify's EventuallyWithT
	}
	return append([]LogPlace{m.Place}, m.Stack...)
}

func (t *LocatedTest) line(p LogPlace) LocatedLine {
	files, own := t.Checkout.filesFor(p.File), path.Join(t.Dir, path.Base(p.File))
	if slices.Contains(t.Checkout.tests[t.Dir], own) {
		files = []string{own}
	} else if strings.HasSuffix(p.File, "_test.go") { // those of other packages are not in the binary
		files = nil
	}
	return LocatedLine{files, p.Line}
}

func (t *LocatedTest) calls(l LocatedLine, fits func(name string) bool) bool {
	return slices.ContainsFunc(l.Files, func(file string) bool {
		c, ok := t.Checkout.parse(file).calls[l.Number]
		return ok && fits(c.name)
	})
}

// mayFailAt reports whether a line can fail a test: by a panic, or by a call that does more than log.
func (t *LocatedTest) mayFailAt(l LocatedLine, mayPanic bool) bool {
	return mayPanic || t.calls(l, func(name string) bool { return !loggingCall.MatchString(name) })
}

// isShifted reports whether a line is now in another test, or its file declares the spec elsewhere than the log says.
func (t *LocatedTest) isShifted(l LocatedLine) bool {
	if declared := t.line(t.Declared); slices.Equal(declared.Files, l.Files) &&
		slices.ContainsFunc(t.declarations, func(d *declaration) bool { return !d.isComputed }) && !t.calls(declared, nodeCall.MatchString) {
		return true
	}
	return slices.ContainsFunc(t.Checkout.parse(l.Files[0]).tests, func(d *declaration) bool { return d.kind == t.Kind && d.contains(l.Number) && !d.mayBe(t.Name) })
}

// Matches reports whether a failure is this one. places holds its line and its stack, relative to the checkout.
func (a *Assertion) Matches(message string, places []LogPlace) bool {
	if a.Lines == nil || len(places) == 0 { // a crash has no places
		textSuffices := a.Text != "" || a.Lines == nil
		return a.HasText(message) && textSuffices
	}
	for i, l := range a.Lines {
		among := places
		if i == 0 && a.isNamed {
			among = places[:1]
		}
		if !slices.ContainsFunc(among, func(p LogPlace) bool { return a.isAt(l, p) }) {
			return false
		}
	}
	return !a.HasMoved || a.HasText(message)
}

// isAt reports whether a line of the assertion is at a place. If the assertion has moved, the file suffices.
func (a *Assertion) isAt(l LocatedLine, p LogPlace) bool {
	if !slices.Contains(l.Files, p.File) {
		return false
	}
	return a.HasMoved || a.checkout.isOneCall(p.File, p.Line, l.Number)
}

// isOneCall reports whether two lines belong to one chain of calls, such as Eventually and its Should.
func (c *Modules) isOneCall(file string, a, b int) bool {
	calls := c.parse(file).calls
	haveSameStart := calls[a].start != 0 && calls[a].start == calls[b].start
	return a == b || haveSameStart
}

// variable matches what differs between two runs: paths, generated suffixes, and words with digits such as times and addresses.
var variable = regexp.MustCompile(`\S+\.go:\d+|-[a-z0-9]{5}\b|\w*\d\w*`)

var word = regexp.MustCompile(`\pL+`)

// comparedWords is how much of a message counts. The rest is mostly the dump of an object.
const comparedWords = 30

// HasText reports whether a message has the first words of the log's, in their order. An excerpt may have left out others.
func (a *Assertion) HasText(message string) bool {
	wanted := word.FindAllString(variable.ReplaceAllString(a.Text, " "), comparedWords)
	for _, w := range word.FindAllString(message, -1) {
		if len(wanted) > 0 && w == wanted[0] {
			wanted = wanted[1:]
		}
	}
	return len(wanted) == 0
}
