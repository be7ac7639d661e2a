package bugreport

import (
	"regexp"
	"strconv"
	"strings"
)

const maxFrames = 100

var (
	panicMessage = regexp.MustCompile(`(?s)^(?:(?:Reconciler error: )?panic|fatal error|Observed a panic(?: in reconciler)?|http2?: panic serving \S+):\s+(.*)`)
	panicSuffix  = regexp.MustCompile(`(?s)\s*(\[recovered|\[signal |goroutine \d+ \[).*`)
	panicGoValue = regexp.MustCompile(`^(?:".*"|&?\w+\.\w+\{.*\}) \((.*)\)$`)
	frameName    = regexp.MustCompile(`^((?:[\w.~%-]+/)*[\w%-]+\.(?:\(\*\w+(?:\[\.\.\.\])?\)|[\w-]|\[\.\.\.\]|\.)+|panic)(\([^()]*\))?$`)
	framePlace   = regexp.MustCompile(`^\S+\.(?:go|s):(\d+)( \+0x\w+.*)?$`)
)

// panicOf returns the panic that a line reports, or nil.
func panicOf(l *LogLine, fields []LogField) *Panic {
	p := &Panic{}
	if strings.HasPrefix(l.Message, "Observed a panic") && valueOf(fields, "panic") != "" {
		p.Value = valueOf(fields, "panic")
	} else if !strings.Contains(l.Body, "panic") && !strings.HasPrefix(l.Body, "fatal error") && !strings.HasPrefix(l.Body, "goroutine ") {
		return nil
	} else if m := panicMessage.FindStringSubmatch(l.Body); m != nil {
		p.Value = panicGoValue.ReplaceAllString(panicSuffix.ReplaceAllString(m[1], ""), "$1")
	} else if l.Message != "Observed a panic" && !strings.HasSuffix(l.Body, "[running]:") {
		return nil
	}
	var s stack
	for line := range strings.Lines(valueOf(fields, "stacktrace")) {
		s.add(line)
	}
	p.Functions, p.Lines = s.functions, s.lines
	return p
}

// A stack collects the frames of the first goroutine of a traceback.
type stack struct {
	functions  []string
	lines      []int
	goroutines int
	ignoring   bool // the last frame was left out
}

// add reports whether the line belongs to a traceback.
func (s *stack) add(line string) bool {
	text := strings.TrimSpace(line)
	switch {
	case strings.HasPrefix(text, "goroutine ") && strings.HasSuffix(text, ":"):
		s.goroutines++
		return true
	case strings.HasPrefix(text, "[signal "), strings.HasPrefix(text, "panic: ") && indentOf(line) > 0 && s.goroutines == 0:
		return true
	case strings.HasPrefix(text, "created by "), text == "..." && s.goroutines > 0:
		s.ignoring = true
		return true
	case strings.HasPrefix(text, "{"):
		return false
	}
	if word, rest := cutWord(text); rest != "" && !strings.HasPrefix(rest, "+0x") && !strings.Contains(word, "(") {
		return false
	}
	if m := framePlace.FindStringSubmatch(text); m != nil {
		if n := len(s.lines); n > 0 && !s.ignoring {
			s.lines[n-1], _ = strconv.Atoi(m[1])
		}
		return true
	}
	m := frameName.FindStringSubmatch(text)
	if m == nil || m[2] == "" && !strings.Contains(text, "/") && !strings.HasPrefix(text, "main.") && !strings.HasPrefix(text, "runtime.") {
		return false
	}
	name := m[1]
	if s.goroutines <= 1 && (name == "panic" || name == "runtime.gopanic") {
		s.functions, s.lines = nil, nil // the frames so far are those of the handler
	}
	s.ignoring = s.goroutines > 1 || len(s.functions) == maxFrames || name == "panic" || strings.HasPrefix(name, "runtime.")
	if !s.ignoring {
		s.functions, s.lines = append(s.functions, name), append(s.lines, 0)
	}
	return true
}
