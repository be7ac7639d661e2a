package testlog

import (
	"cmp"
	"slices"
	"strings"
)

// goTests reads the output of package testing. A test's messages follow its verdict, but precede it under -v.
type goTests struct {
	*stream
	running map[string]*LoggedFailure
	// current is the test that the next message belongs to.
	current *LoggedFailure
	// verdicts holds the failed tests around the current line, for the messages of a test that follow those of its subtests.
	verdicts []verdict
	// open is the message that lines with more than indent continue.
	open   *Message
	indent int
	// stackBegun reports that the first goroutine of a panic has begun.
	stackBegun bool
	// creatorFollows reports that the next line is the one that has started that goroutine.
	creatorFollows bool
	// crash is the last panic outside any known test.
	crash *LoggedFailure
	// listsRunning reports that go test has timed out, and lists the running tests.
	listsRunning bool
	// unassigned is the index of the first failure since the last line that named a package.
	unassigned int
}

type verdict struct {
	test   *LoggedFailure
	indent int
}

// panicIndent is the indent of a panic, which all lines continue.
const panicIndent = -1

var (
	testFails   = newPattern("--- FAIL: ", `--- FAIL: ((?:Test|Example|Fuzz)\S*)`)
	summaryFail = newPattern("=== FAIL: ", `^=== FAIL: (\S+) (Test\S*)`) // gotestsum
	testStillOn = newPattern("Test", `^(Test\S*) \(\d\S*\)$`)
	packageOK   = newPattern("ok ", `^ok\s+(\S+)\s+(\d+\.\d+s|\(cached\))`)
	packageFail = newPattern("FAIL", `^FAIL\s+(\S+)\s+(\d+\.\d+s|\[(?:build|setup) failed\])`)
	summaryEnd  = newPattern("DONE ", `^DONE (\d+ runs, )?\d+ tests?\b`)
)

func (g *goTests) read(text string, indent int) {
	isUsed := g.readVerdict(text, indent)
	if !isUsed {
		isUsed = g.readPackage(text)
	}
	if !isUsed {
		isUsed = g.readPanic(text)
	}
	if isUsed {
		return
	}
	place, rest, startsMessage := cutMessage(text)
	mayHaveLostIndent := g.indent == 0 && !startsMessage // as in an excerpt
	isContinuation := indent > g.indent || mayHaveLostIndent
	switch {
	case g.open != nil && isContinuation:
		g.continueMessage(text)
	case startsMessage:
		for _, v := range g.verdicts {
			if v.indent < indent {
				g.current = v.test
			}
		}
		if g.current == nil {
			g.enter("")
		}
		// testify and Gomega start their messages with a line break.
		g.open, g.indent = &Message{Place: place, Text: strings.TrimSpace(rest[1:]), IsFailure: rest == ":"}, indent
		g.current.note(g.open)
	case strings.HasPrefix(text, "Error Trace:"): // the excerpt starts within a message
		g.enter("")
		g.open, g.indent = &Message{IsFailure: true}, 0
		g.current.note(g.open)
		g.continueMessage(text)
	default:
		g.open = nil
	}
}

// cutMessage splits the first line of a message, such as "a_test.go:12: late", before its second colon.
func cutMessage(text string) (place LogPlace, rest string, ok bool) {
	place, rest, ok = cutPlace(text)
	hasSecondColon := rest == ":" || strings.HasPrefix(rest, ": ")
	return place, rest, ok && hasSecondColon
}

// endsCrash reports whether a test's message follows a panic outside any known test, which was then only logged.
func (g *goTests) endsCrash(text string) bool {
	_, _, startsMessage := cutMessage(text)
	isMessage := startsMessage || strings.HasPrefix(text, "Error Trace:")
	return g.crash != nil && g.crash.Messages[0] == g.open && isMessage
}

func (g *goTests) continueMessage(text string) {
	label, value, _ := strings.Cut(text, ":")
	switch m, value := g.open, strings.TrimSpace(value); {
	case label == "Error Trace":
		m.addFrame(value)
	case label == "Test" && len(m.Stack) > 0 && g.current.Name == "":
		g.fail(value, g.pkg)
	default:
		isFrame := m.addFrame(text)
		if !isFrame {
			m.write(text)
		}
	}
}

func (g *goTests) enter(name string) {
	if g.running[name] == nil {
		if len(g.running) >= maxRunning {
			clear(g.running)
		}
		g.running[name] = &LoggedFailure{Origin: g.at, Name: name}
	}
	g.current, g.open, g.verdicts = g.running[name], nil, nil
}

func (g *goTests) fail(name, pkg string) {
	f := &LoggedFailure{Origin: g.at, Name: name, Package: pkg, HasGinkgoV1: g.specs.hasFailedInV1}
	if g.current != nil && g.current.Name == name && pkg == "" { // gotestsum has named the package
		f.Package = g.current.Package
	}
	earlier := cmp.Or(g.running[name], g.running[""], f).Messages
	delete(g.running, name)
	delete(g.running, "")
	if g.specs.hasFailed && len(earlier) == 0 { // this test runs Ginkgo
		g.specs.hasFailed, g.specs.runner = false, name
	}
	if name != g.specs.runner {
		f = g.log.add(f)
	}
	for _, m := range earlier {
		f.note(m)
	}
	if g.races.unassigned != nil {
		f.Shuffle = g.specs.shuffle // the data race may be that of a spec
	}
	g.assignDataRaces(f)
	g.current, g.open = f, nil
}

// readVerdict reads a line that starts, continues or ends a test.
func (g *goTests) readVerdict(text string, indent int) bool {
	if m := testFails.find(text); m != nil {
		g.fail(m[1], g.pkg)
		g.verdicts = append(slices.DeleteFunc(g.verdicts, func(v verdict) bool { return v.indent >= indent }), verdict{g.current, indent})
		return true
	}
	if !strings.HasPrefix(text, "=== ") && !strings.HasPrefix(text, "--- ") {
		return false
	}
	if m := summaryFail.find(text); m != nil {
		g.verdicts = nil
		delete(g.running, "")
		g.fail(m[2], m[1])
		return true
	}
	switch words := strings.Fields(text); {
	case len(words) < 3 || !strings.HasPrefix(words[2], "Test"):
		return false
	case words[1] == "RUN" || words[1] == "CONT" || words[1] == "NAME":
		g.enter(words[2])
	case words[1] == "PASS:" || words[1] == "SKIP:":
		delete(g.running, words[2])
		g.current, g.open, g.verdicts = &LoggedFailure{Name: words[2]}, nil, nil
	default:
		return false
	}
	g.log.HasTests = true
	return true
}

// readPackage reads the line that ends the output of a package.
func (g *goTests) readPackage(text string) bool {
	m := packageFail.find(text)
	switch {
	case m != nil && strings.HasPrefix(m[2], "["):
		g.log.Unbuilt = cmp.Or(g.log.Unbuilt, m[1])
	case m != nil:
		g.log.HasTests = true
		g.endDataRaces()
		g.keepUnconfirmed(m[1])
		g.log.fragments.packageVerdict = g.at
		g.log.FailedPackage = cmp.Or(g.log.FailedPackage, m[1])
		for _, f := range g.log.Failures[g.unassigned:] {
			f.Package = cmp.Or(f.Package, m[1])
		}
	case packageOK.find(text) == nil && summaryEnd.find(text) == nil:
		return false
	}
	clear(g.running)
	*g = goTests{stream: g.stream, running: g.running, unassigned: len(g.log.Failures)}
	g.log.HasTests, g.specs = true, specs{stream: g.stream}
	return true
}

// readPanic reads a panic that ends the test binary, with the stack of its goroutine.
func (g *goTests) readPanic(text string) bool {
	if g.listsRunning {
		if m := testStillOn.find(text); m != nil {
			g.fail(m[1], g.pkg)
			g.current.TimedOut, g.current.Messages = true, nil
			return true
		}
	}
	g.listsRunning = text == "running tests:"
	switch isOpen := g.open != nil && g.indent == panicIndent; {
	case isOpen && g.endsCrash(text):
		g.open = nil
		return false
	case isOpen && g.creatorFollows:
		g.open.creator, _, _ = cutPlace(text)
		g.open = nil
	case isOpen && strings.HasPrefix(text, "created by "):
		g.creatorFollows = true
	case isOpen && g.stackBegun && strings.HasPrefix(text, "goroutine "):
		g.open = nil
	case isOpen:
		isFrame := g.open.addFrame(text)
		g.stackBegun = g.stackBegun || isFrame
	case strings.HasPrefix(text, "panic: ") && !strings.HasPrefix(text, "panic: test timed out"):
		g.beginPanic(text)
	default:
		return false
	}
	return true
}

func (g *goTests) beginPanic(text string) {
	if g.current != nil && g.current.Name != "" && g.running[g.current.Name] != nil { // the panic of another goroutine leaves the test without a verdict
		g.fail(g.current.Name, g.pkg)
	}
	value, _, _ := strings.Cut(text, " [recovered")
	g.open = &Message{Text: value, IsFailure: true, isCrash: true}
	g.indent = panicIndent
	g.stackBegun = false
	g.creatorFollows = false
	if slices.Contains(g.log.Failures, g.current) {
		g.current.Shuffle = g.specs.shuffle // the panic may be that of a spec
		g.current.note(g.open)
	} else {
		g.crash = &LoggedFailure{Origin: g.at, Messages: []*Message{g.open}, Shuffle: g.specs.shuffle}
	}
}
