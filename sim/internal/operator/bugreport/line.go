package bugreport

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// ParseLine parses one log line of klog, zap, slog, logrus or package log, whole or cut down. If the text has no
// sign of a logger, ParseLine returns false and a LogLine that is Bare. It does not redact.
func ParseLine(text string) (LogLine, bool) {
	l, _ := parseLine(strings.TrimSpace(Clean(text)))
	return l, !l.Bare
}

// parseLine also returns the time of the line, as the logger printed it.
func parseLine(text string) (l LogLine, stamp string) {
	h, body := parseHeader(text)
	l = LogLine{Text: text, Level: h.level, Caller: h.caller, Count: 1, Bare: !startsRecord(text, inCode)}
	var fields []LogField
	structured := true
	switch {
	case isJSONRecord(body):
		fields = jsonFields(body)
		// A container runtime or a log store wraps the program's line in a record of its own.
		if inner := cmp.Or(valueOf(fields, "log"), valueOf(fields, "_entry")); inner != "" && valueOf(fields, "msg") == "" {
			l, stamp = parseLine(strings.TrimSpace(inner))
			l.Text, l.Bare = text, false
			return l, stamp
		}
	case isLogfmtRecord(body):
		fields, _ = logfmtFields(body)
	case isKlogRecord(body), strings.HasPrefix(body, `"`) && ValueEnd(body) == len(body):
		end := ValueEnd(body)
		l.Message = unquoteValue(body[:end])
		fields, _ = logfmtFields(body[end:])
	default:
		if !h.klog && h.level != "" {
			body = l.cutLogger(body)
		}
		if i := jsonSuffix(body); i > 0 && !h.klog {
			l.Message, fields = strings.TrimSpace(body[:i]), jsonFields(body[i:])
		} else {
			l.Message, fields = cutFields(body)
			l.Body, structured = body, false
		}
	}
	stamp = cmp.Or(l.setFields(fields), h.date+" "+h.time)
	if structured {
		l.Body = l.Message
		if l.Error != "" {
			l.Body += ": " + l.Error
		}
	}
	l.Panic = panicOf(&l, fields)
	l.Severe = l.Level == LevelWarning || l.Level == LevelError || l.Panic != nil
	return l, strings.TrimSpace(stamp)
}

// setFields distributes the fields over the line and returns the value of the one that holds the time.
func (l *LogLine) setFields(fields []LogField) (stamp string) {
	hasPosition := callerOf(valueOf(fields, "pos")) != "" // such a logger, built on go-kit, calls its error "reason"
	for _, f := range fields {
		switch key := f.Key; {
		case (key == "msg" || key == "message") && l.Message == "":
			l.Message = strings.TrimSpace(f.Value)
		case (key == "err" || key == "error") && l.Error == "":
			l.Error = f.Value
		case key == "reason" && hasPosition && l.Error == "":
			l.Error = f.Value
		case key == "pos" && hasPosition:
			l.Caller = callerOf(f.Value)
		case (key == "level" || key == "severity" || key == "lvl") && l.Level == "":
			l.Level = levelOf(f.Value)
		case key == "ts" || key == "time" || key == "timestamp" || key == "@timestamp":
			stamp = f.Value
		case (key == "caller" || key == "source" || key == "file") && callerOf(f.Value) != "":
			l.Caller = callerOf(f.Value)
		case key == "source" && strings.Contains(f.Value, `"line"`):
			source := jsonFields(f.Value)
			l.Caller = callerOf(valueOf(source, "file") + ":" + valueOf(source, "line"))
		case key != "stacktrace" && key != "errorVerbose":
			l.Fields = append(l.Fields, f)
		}
	}
	return stamp
}

func valueOf(fields []LogField, key string) string {
	for _, f := range fields {
		if f.Key == key {
			return f.Value
		}
	}
	return ""
}

var dottedName = regexp.MustCompile(`^[A-Za-z][\w-]*(\.[A-Za-z][\w-]*)+$`)

// cutLogger removes the logger's name and the caller, which zap's console format prints before the message.
func (l *LogLine) cutLogger(body string) string {
	for range 2 {
		word, rest := cutWord(body)
		gap := body[len(word) : len(body)-len(rest)]
		key, _, isField := strings.Cut(rest, "=")
		switch {
		case rest == "" || rest[0] == '{' || isField && isKey(key):
			return body
		case callerOf(word) != "":
			l.Caller = callerOf(word)
		case gap != " " && !strings.HasSuffix(word, ":") || dottedName.MatchString(word) && rest[0] != '"':
			l.Fields = append(l.Fields, LogField{"logger", word})
		default:
			return body
		}
		body = rest
	}
	return body
}

// jsonSuffix returns the index of the JSON object that ends a line of zap's console format, or -1.
func jsonSuffix(body string) int {
	i := strings.Index(body, `{"`)
	if i < 1 || body[i-1] != ' ' && body[i-1] != '\t' || i+ValueEnd(body[i:]) < len(body) {
		return -1
	}
	return i
}

// cutFields splits text into a message and the key=value pairs that end it.
func cutFields(text string) (string, []LogField) {
	for rest, tries := text, 0; rest != "" && tries < 8; {
		_, rest = cutWord(rest)
		word, _ := cutWord(rest)
		if key, _, ok := strings.Cut(word, "="); ok && isKey(key) {
			if fields, all := logfmtFields(rest); all {
				return strings.TrimSpace(text[:len(text)-len(rest)]), fields
			}
			tries++
		}
	}
	return text, nil
}

func isKey(s string) bool {
	for i := range len(s) {
		if c := s[i] | 0x20; (c < 'a' || c > 'z') && (i == 0 || !isDigit(s[i]) && strings.IndexByte("_.-/", s[i]) < 0) {
			return false
		}
	}
	return s != ""
}

// logfmtFields returns the key=value pairs in s, and whether s has nothing else.
func logfmtFields(s string) (fields []LogField, all bool) {
	all = true
	for s = strings.TrimSpace(s); s != ""; s = strings.TrimLeft(s, " \t") {
		word, rest := cutWord(s)
		key, _, ok := strings.Cut(word, "=")
		if !ok || !isKey(strings.Trim(key, `"`)) {
			s, all = rest, all && word == "..."
			continue
		}
		s = s[len(key)+1:]
		end := ValueEnd(s)
		fields = append(fields, LogField{strings.Trim(key, `"`), unquoteValue(s[:end])})
		s = s[end:]
	}
	return fields, all
}

// jsonFields returns the members of a JSON object in order. Unlike encoding/json, it accepts an object that is cut
// off or has an ellipsis for some members.
func jsonFields(s string) (fields []LogField) {
	for s = strings.TrimPrefix(s, "{"); ; {
		i := strings.IndexByte(s, '"')
		if i < 0 {
			return fields
		}
		end := i + ValueEnd(s[i:])
		key := unquoteValue(s[i:end])
		rest, ok := strings.CutPrefix(strings.TrimLeft(s[end:], " "), ":")
		s = strings.TrimLeft(rest, " ")
		if !ok || s == "" {
			continue
		}
		end = ValueEnd(s)
		if strings.IndexByte(`"{[`, s[0]) < 0 {
			if i := strings.IndexAny(s, ",}"); i >= 0 {
				end = i
			}
		}
		fields = append(fields, LogField{key, unquoteValue(s[:end])})
		s = s[end:]
	}
}

// ValueEnd returns the length of the field value at the start of s: a quoted string, a bracketed value or a word.
// A value that is not closed extends to the end.
func ValueEnd(s string) int {
	depth, quoted := 0, false
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
			if !quoted && s[0] == '"' {
				return i + 1
			}
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			if depth--; depth == 0 && (s[0] == '{' || s[0] == '[') {
				return i + 1
			}
		case (c == ' ' || c == '\t') && depth <= 0:
			return i
		}
	}
	return len(s)
}

var unescape = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\n`, "\n", `\t`, "\t", `\/`, "/")

func unquoteValue(s string) string {
	if !strings.HasPrefix(s, `"`) {
		return s
	}
	for _, closed := range []string{s, s + `"`} {
		if value, err := strconv.Unquote(closed); err == nil {
			return value
		}
	}
	return unescape.Replace(strings.TrimSuffix(s[1:], `"`))
}
