package testlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// specs reads the output of Ginkgo's default reporter.
type specs struct {
	*stream
	folder  string
	shuffle Shuffle
	state   state
	// current is the spec that the next failure belongs to.
	current *LoggedFailure
	// heading is what has been read of a spec's texts. With -vv, each container has a line, which its place follows.
	heading string
	// pending is a line that belongs to the heading if a place follows.
	pending string
	// mentioned is a line of an excerpt that names a spec, whose failure may follow.
	mentioned reportLine
	// early holds the messages that precede their spec's heading, as with -v.
	early    LoggedFailure
	open     *Message
	openedAt bugreport.ReportPosition
	// hasFailed reports that a spec has failed, and that the Go test around it, named runner, has not ended yet.
	hasFailed bool
	runner    string
	// hasFailedInV1 reports that a spec of Ginkgo v1 has failed in the current package.
	hasFailedInV1 bool
}

// A state says what the next line may be.
type state int

const (
	idle state = iota
	inHeading
	inSummary
	inMessage
	afterMessage
	inStack
)

const nodes = `It|(?:Just)?(?:Before|After)(?:Each|All)|Report(?:Before|After)Each|DeferCleanup(?: \((?:Each|All)\))?`

var (
	suiteStart    = newPattern("Running Suite: ", `^Running Suite: .* - (.+)$`)
	randomSeed    = newPattern("Random Seed: ", `^Random Seed: (\d{1,18})( - will randomize all specs)?`)
	succinctStart = newPattern(" specs", `^\[(\d{1,18})\] .* - \d+/\d+ specs`)
	suiteEnd      = newPattern(" Passed | ", `^(SUCCESS|FAIL)!`)
	compileError  = newPattern("Failed to compile ", `^Failed to compile (\S+):$`)

	specFails    = newPattern(" seconds]", `\[(FAILED|PANICKED|TIMEDOUT|ABORTED|FLAKEY TEST[^\]]*)\]( DURING REPETITION #\d+)? \[[\d.]+ seconds\]$`)
	summaryEntry = newPattern("] ", `^\[(FAIL|PANICKED!|TIMEDOUT)\] (.+)`)
	shortFailure = newPattern("] in [", `^\[(?:FAILED|PANICKED|TIMEDOUT)\] in \[([^\]]+)\] - (.+)`)
	failurePlace = newPattern("] at: ", `\bIn \[([^\]]+)\] at: (.+)`)
	githubPlace  = newPattern("::error file=", `^::error file=(.+),line=(\d+)::(\S+)`)
	failsInV1    = newPattern("]", `^(?:•\S* (?:Failure|Panic|Timeout)\b.* seconds\]$|\[(?:Fail|Panic!|Timeout\.\.\.)\] .*\[(?:`+nodes+`)\])`)
	// prowName is the name of a JUnit test case as Prow shows it.
	prowName = newPattern("[It] ", `^(?:.*: )?\[It\] (.+?)(?:\s+expand_(?:less|more).*|\t.*)?$`)

	nodeMark  = regexp.MustCompile(`(?:TOP-LEVEL )?\[(?:` + nodes + `)\](?: |$)`)
	suiteNode = regexp.MustCompile(`^\[(\w*(?:Before|After)Suite|DeferCleanup \(Suite\))\]`)
)

func (s *specs) read(text string) {
	isUsed := false
	if s.state == inHeading {
		isUsed = s.readHeading(text)
	}
	if !isUsed {
		isUsed = s.readSuite(text)
	}
	if !isUsed && strings.Contains(text, "]") {
		isUsed = s.readMarked(text)
	}
	if isUsed {
		return
	}
	if m := githubPlace.find(text); m != nil {
		s.endMessage(m[3], m[1]+":"+m[2])
		return
	}
	switch {
	case strings.HasPrefix(text, "------------------------------"):
		s.state = idle
		s.current = nil
		s.early.Messages = nil
		s.mentioned = reportLine{}
	case s.state == inSummary:
		s.state = idle
		if place, _, ok := cutPlace(text); ok {
			s.current.note(&Message{Place: place, IsFailure: true})
		}
		s.current = nil
	case s.state == inMessage:
		s.open.write(text)
	case s.state == afterMessage && text == "Full Stack Trace":
		s.state, s.open.Stack = inStack, nil
	case s.state == afterMessage && s.open.Text == "Test Panicked":
		s.open.Text = text
	case s.state == inStack:
		isFrame := s.open.addFrame(text)
		isCall := strings.HasSuffix(text, ")")
		if !isFrame && !isCall {
			s.state = idle
		}
	default:
		s.state = idle
	}
}

func (s *specs) readSuite(text string) bool {
	if m := suiteStart.find(text); m != nil {
		*s = specs{stream: s.stream, folder: strings.ReplaceAll(m[1], `\`, "/")}
	} else if m := succinctStart.find(text); m != nil {
		*s = specs{stream: s.stream, shuffle: Shuffle{Seed: m[1]}}
	} else if m := randomSeed.find(text); m != nil {
		s.shuffle = Shuffle{m[1], m[2] != ""}
		return true // any program might print this
	} else if m := compileError.find(text); m != nil {
		s.log.Unbuilt = cmp.Or(s.log.Unbuilt, m[1])
	} else if suiteEnd.find(text) == nil {
		return false
	}
	s.log.HasTests = true
	return true
}

// readMarked reads a line in which Ginkgo has put a state or the type of a node in brackets.
func (s *specs) readMarked(text string) bool {
	if failsInV1.find(text) != nil {
		s.hasFailedInV1 = true
		if s.log.fragments.specOfV1 == nil {
			s.log.fragments.specOfV1 = &LoggedFailure{Origin: s.at, Kind: SpecOfGinkgoV1}
		}
		return true
	}
	if m := specFails.find(text); m != nil {
		if s.current != nil && s.current.Name == "" { // with -vv, the failure precedes the heading
			s.early.Messages = s.current.Messages
		}
		s.state, s.heading, s.pending, s.current = inHeading, "", "", &LoggedFailure{TimedOut: m[1] == "TIMEDOUT"}
		return true
	}
	if m := shortFailure.find(text); m != nil {
		if place, _, ok := cutPlace(m[2]); ok {
			cmp.Or(s.current, &s.early).note(&Message{Place: place, IsFailure: true})
		}
	} else if m := summaryEntry.find(text); m != nil && namesNode(m[2]) {
		s.current, s.early.Messages = &LoggedFailure{TimedOut: m[1] == "TIMEDOUT"}, nil
		s.name(m[2])
		s.state = inSummary
	} else if m := failurePlace.find(text); m != nil {
		s.beginMessage(strings.TrimSuffix(text, m[0]))
		s.endMessage(m[1], m[2])
	} else {
		hasBegun := s.beginMessage(text)
		if !hasBegun {
			return s.readLoneName(text)
		}
	}
	return true
}

// namesNode reports whether a text has the mark of a node, such as "[It]" or "[BeforeSuite]".
func namesNode(text string) bool {
	return nodeMark.MatchString(text) || suiteNode.MatchString(text)
}

// readLoneName reads a spec's name in an excerpt that lacks the line before it.
func (s *specs) readLoneName(text string) bool {
	if s.current != nil || s.state == inMessage || markedName(text) == "" {
		return false
	}
	s.mentioned = reportLine{at: s.at, text: text}
	return true
}

// readHeading reads the texts and places of a spec, and reports whether it has used the line.
func (s *specs) readHeading(text string) bool {
	place, rest, ok := cutPlace(nodeMark.ReplaceAllString(text, ""))
	switch {
	case s.heading == "" && !strings.HasPrefix(text, "[FAILED] "):
		s.heading = text
		return true
	case ok && rest == "":
		if s.pending != "" {
			s.heading = Unlabelled(strings.TrimSpace(nodeMark.ReplaceAllString(s.heading, ""))) + " " + Unlabelled(s.pending)
		}
		s.current.Declared, s.pending = place, ""
		return true
	case s.pending == "":
		s.pending = text
		return true
	}
	s.endHeading()
	return false
}

func (s *specs) endHeading() {
	if s.state == inHeading {
		s.state = idle
		s.name(s.heading)
		s.read(s.pending)
	}
}

// name adds the current spec to the log.
func (s *specs) name(heading string) {
	f := cmp.Or(s.current, &LoggedFailure{})
	f.Origin, f.Package, f.Shuffle = s.at, cmp.Or(s.pkg, s.folder), s.shuffle
	f.Kind, f.Name = Spec, strings.TrimSpace(nodeMark.ReplaceAllString(heading, ""))
	if m := suiteNode.FindStringSubmatch(heading); m != nil {
		f.Kind, f.Name = SuiteNode, m[1]
	}
	s.current = s.log.add(f)
	s.mentioned = reportLine{}
	s.hasFailed = true
	for _, m := range s.early.Messages {
		s.current.note(m)
	}
	s.early.Messages = nil
}

func (s *specs) beginMessage(text string) bool {
	for _, mark := range []string{"[FAILED]", "[PANICKED]", "[TIMEDOUT]", "[ABORTED]"} {
		if _, rest, ok := strings.Cut(text, mark); ok {
			s.state, s.open = inMessage, &Message{Text: strings.TrimSpace(rest), IsFailure: true}
			s.openedAt = s.at
			return true
		}
	}
	return false
}

// endMessage reads the line that follows a message. Ginkgo also prints such a line for a spec that calls Skip.
func (s *specs) endMessage(node, at string) {
	place, _, ok := cutPlace(at)
	if !ok || s.state != inMessage {
		s.state = idle
		return
	}
	s.state, s.open.Place = afterMessage, place
	if s.current == nil {
		s.current = &LoggedFailure{mention: s.mentioned}
		s.name(cmp.Or(markedName(s.mentioned.text), "["+node+"]"))
	}
	if i := slices.IndexFunc(s.current.Messages, func(m *Message) bool { return m.Place == place && m.Text == "" }); i >= 0 {
		s.current.Messages[i] = s.open
	}
	s.current.note(s.open)
}
