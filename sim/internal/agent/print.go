package agent

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// Print turns a program's output into log lines in the trace, whichever logger it uses. It drops what
// differs between runs, such as timestamps and process IDs.
func (e *Env) Print(output []byte) {
	for line := range strings.Lines(string(output)) {
		line = withoutColours(strings.TrimRight(line, "\r\n"))
		if len(line) > maxLogLine {
			line = fmt.Sprintf("%s... (%d bytes)", line[:maxLogLine], len(line))
		}
		if line == "" || isStackLine(line) {
			continue
		}
		l := parseLogLine(line)
		e.Note(protocol.SourceLog, l.level, l.key, l.text)
	}
}

const (
	maxLogLine   = 64 << 10 // longer lines are truncated
	maxLogPrefix = 1 << 10  // the longest prefix that a logger puts before its message
)

// withoutColours removes the escape sequences that set a terminal's colour. A logger puts them around the level, which
// would then not be recognised.
func withoutColours(line string) string {
	var plain strings.Builder
	for {
		before, after, found := strings.Cut(line, "\x1b[")
		if !found {
			return plain.String() + line
		}
		plain.WriteString(before)
		if line, found = strings.CutPrefix(strings.TrimLeft(after, "0123456789;"), "m"); !found {
			plain.WriteString("\x1b[")
			line = after
		}
	}
}

func isStackLine(line string) bool {
	return line[0] == '\t' || line[0] == ' ' || line[0] != '{' && len(line) < maxLogPrefix && stackLine.MatchString(line)
}

var (
	stackLine        = regexp.MustCompile(`^(goroutine \d+ .*|[\w.-]+(/[\w.-]+)*\.[\w.()*\[\]{}]+(\(.*\))?)$`)
	klogPrefix       = regexp.MustCompile(`^([IWEF])\d{4} [\d:.]+ +\d+ [^\]]+\] `)
	zapConsolePrefix = regexp.MustCompile(`^\S+T\S+\t([A-Za-z]+)\t`) // zap's console format
)

// A logLine is one parsed log message.
type logLine struct{ level, key, text string }

func parseLogLine(printed string) logLine {
	if printed[0] == '{' {
		fields := map[string]json.RawMessage{}
		if json.Unmarshal([]byte(printed), &fields) == nil {
			return fromFields(fields)
		}
	}
	head := printed[:min(len(printed), maxLogPrefix)]
	if m := klogPrefix.FindStringSubmatch(head); m != nil {
		return logLine{levelOf(m[1]), "", printed[len(m[0]):]}
	}
	if m := zapConsolePrefix.FindStringSubmatch(head); m != nil {
		words, fields, _ := strings.Cut(printed[len(m[0]):], "\t{")
		l := logLine{levelOf(m[1]), "", strings.ReplaceAll(words, "\t", ": ")}
		if fields != "" {
			more := parseLogLine("{" + fields)
			l.key, l.text = more.key, l.text+more.text
		}
		return l
	}
	return logLine{protocol.LevelInfo, "", printed}
}

// levelOf converts a logger's level name, or klog's letter, to the log level used in the trace.
func levelOf(word string) string {
	if slices.Contains([]string{"E", "F", "ERROR", "FATAL", "DPANIC", "PANIC"}, strings.ToUpper(word)) {
		return protocol.LevelError
	}
	return protocol.LevelInfo
}

// droppedFields are the log fields that differ between runs or add nothing.
var droppedFields = []string{"ts", "time", "timestamp", "@timestamp", "caller", "source", "stacktrace", "reconcileID", "logger", "controllerGroup", "controllerKind"}

// fromFields parses a JSON log message.
func fromFields(fields map[string]json.RawMessage) logLine {
	take := func(names ...string) (value string) {
		for _, name := range names {
			if value == "" {
				_ = json.Unmarshal(fields[name], &value) // a value that is not a string counts as missing
			}
			delete(fields, name)
		}
		return value
	}
	l := logLine{level: levelOf(take("level", "severity", "lvl")), text: take("msg", "message")}
	if cause := take("error", "err"); cause != "" {
		l.text += ": " + cause
	}
	for _, name := range droppedFields {
		delete(fields, name)
	}
	if name := take("name"); name != "" {
		l.key = strings.TrimPrefix(take("namespace")+"/"+name, "/")
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		l.text += " " + name + "=" + string(fields[name])
	}
	return l
}
