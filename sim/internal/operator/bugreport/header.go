package bugreport

import (
	"path"
	"strings"
)

// A header is what a logger, a container runtime and kubectl put before a message. Reporters delete any part of it.
type header struct {
	level      Severity
	caller     string
	date, time string
	klog       bool
	prefixed   bool // by kubectl logs --prefix
}

// certain reports whether the header must come from a logger, because no sentence of prose would start like
// it.
func (h header) certain() bool {
	return h.klog || h.prefixed || h.date != "" && h.time != "" || h.level != "" && (h.time != "" || h.caller != "")
}

var levels = map[string]Severity{
	"TRACE": LevelDebug, "DEBUG": LevelDebug, "DEBU": LevelDebug, "DBG": LevelDebug,
	"INFO": LevelInfo, "INF": LevelInfo,
	"WARNING": LevelWarning, "WARN": LevelWarning, "WRN": LevelWarning,
	"ERROR": LevelError, "ERRO": LevelError, "ERR": LevelError, "FATAL": LevelError, "FATA": LevelError, "PANIC": LevelError, "DPANIC": LevelError,
}

var klogLevels = map[byte]Severity{'I': LevelInfo, 'W': LevelWarning, 'E': LevelError, 'F': LevelError}

func levelOf(word string) Severity {
	word = strings.ToUpper(word)
	if strings.HasPrefix(word, "LEVEL(-") || strings.HasPrefix(word, "DEBUG") && len(word) == len("DEBUG+1") {
		return LevelDebug
	}
	return levels[word]
}

// cutWord splits s at its first run of spaces and tabs.
func cutWord(s string) (word, rest string) {
	for i := range len(s) {
		if s[i] == ' ' || s[i] == '\t' {
			return s[:i], strings.TrimLeft(s[i:], " \t")
		}
	}
	return s, ""
}

// hasForm reports whether s starts like form, in which 0 stands for any digit.
func hasForm(s, form string) bool {
	if len(s) < len(form) {
		return false
	}
	for i := range len(form) {
		if s[i] != form[i] && (form[i] != '0' || !isDigit(s[i])) {
			return false
		}
	}
	return true
}

func isDigit(c byte) bool    { return c >= '0' && c <= '9' }
func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// callerOf returns "file.go:12" for a word such as "pkg/file.go:12]", or "".
func callerOf(word string) string {
	word = strings.Trim(word, "[]:")
	if _, line, ok := strings.Cut(word, ".go:"); ok && isNumber(line) {
		return path.Base(word)
	}
	return ""
}

// parseHeader splits a line into its header and the rest.
func parseHeader(text string) (header, string) {
	text = strings.TrimSpace(text)
	h, body := parseHeaderWords(text)
	// Tools that merge logs put the names of the pod and the container first.
	for rest, n := text, 0; body == text && n < 3 && !strings.HasPrefix(rest, "{"); n++ {
		var name string
		name, rest = cutWord(rest)
		if name == "" || strings.ContainsAny(name, "`=\"") {
			break
		}
		first, _ := cutWord(text)
		inner, after := parseHeaderWords(rest)
		complete := inner.level != "" && inner.date != "" && inner.time != "" || inner.klog && inner.caller != ""
		if complete || strings.ContainsAny(first, "-[") && len(first) > 2 && (inner.certain() || isJSONRecord(after)) {
			return inner, after
		}
	}
	return h, body
}

func parseHeaderWords(text string) (h header, body string) {
	for body = text; body != ""; {
		word, rest := cutWord(body)
		if !h.take(word, rest) {
			break
		}
		body = rest
		if h.klog && h.caller != "" {
			break
		}
	}
	return h, body
}

// take adds a word to the header, if it belongs there.
func (h *header) take(word, rest string) bool {
	if h.takeTime(strings.Trim(word, "[]")) || h.takeLevel(word, rest) {
		return true
	}
	started := h.level != "" || h.time != ""
	switch caller := callerOf(word); {
	case caller != "" && h.caller == "" && (started || strings.HasSuffix(word, "]")):
		h.caller, h.klog = caller, h.klog || strings.HasSuffix(word, "]")
	case strings.HasPrefix(word, "[pod/") && strings.HasSuffix(word, "]"):
		h.prefixed = true
	case h.klog && (isNumber(word) || word == "...") && strings.Contains(rest, ".go:"): // the thread
	case h.time != "" && h.level == "" && (word == "stdout" || word == "stderr" || word == "F" || word == "UTC" || word == "|"):
	case !started && (word == "..." || word == "<time>" || word == "<timestamp>"):
		next, _ := cutWord(rest)
		return levels[next] != "" || callerOf(next) != ""
	default:
		return false
	}
	return true
}

func (h *header) takeTime(word string) bool {
	switch {
	case h.level != "" && !h.klog && h.time != "":
		return false
	case hasForm(word, "0000-00-00T00:00"):
		h.date, h.time = word[:10], word[11:]
	case len(word) == 10 && (hasForm(word, "0000-00-00") || hasForm(word, "0000/00/00")):
		h.date = word
	case hasForm(word, "00:00:00"):
		h.time = word
	case hasForm(word, "0.0") && strings.HasSuffix(word, "e+09"), hasForm(word, "0000000000.0"):
		h.date, h.time = "epoch", word
	default:
		return false
	}
	return true
}

func (h *header) takeLevel(word, rest string) bool {
	if h.level != "" || word == "" || len(word) > 40 {
		return false
	}
	if level := klogLevels[word[0]]; level != "" {
		next, _ := cutWord(rest)
		dated := len(word) == 5 && isNumber(word[1:])
		if dated && (hasForm(next, "00:00") || next == "..." || strings.HasPrefix(next, `"`)) ||
			(dated || len(word) == 1 || word[1:] == "...") && callerOf(next) != "" {
			h.level, h.klog, h.date = level, true, word[1:]
			return true
		}
	}
	name, stamp, _ := strings.Cut(strings.Trim(word, "[]:"), "[") // logrus prints INFO[0012]
	// In lower case, a level is an ordinary word unless a tab or brackets set it off.
	if name != strings.ToUpper(name) && word[0] != '[' && (h.time == "" || name != word || !setOff(word, rest)) {
		return false
	}
	h.level = levelOf(name)
	if h.level != "" && stamp != "" && !h.takeTime(stamp) {
		h.time = stamp
	}
	return h.level != ""
}

// setOff reports whether a level in lower case is followed by what loggers print, and not by the rest of a
// message such as "error creating the pod".
func setOff(word, rest string) bool {
	return levelOf(word) != LevelError || strings.Contains(rest, "\t") || strings.Contains(rest, "  ") || rest != "" && rest[0] < 'a'
}

// stripRuntimePrefix removes what kubectl logs --prefix and --timestamps add to every line, also those of a stack.
func stripRuntimePrefix(line string) string {
	if strings.HasPrefix(line, "[pod/") {
		_, line, _ = strings.Cut(line, "] ")
	}
	if word, rest, _ := strings.Cut(line, " "); hasForm(word, "0000-00-00T00:00:00") && !strings.Contains(word, "\t") {
		return rest
	}
	return line
}

func isJSONRecord(s string) bool {
	if !strings.HasPrefix(s, `{"`) {
		return false
	}
	for _, key := range []string{`{"level"`, `{"time"`, `{"ts"`, `{"severity"`, `{"log"`} {
		if strings.HasPrefix(s, key) {
			return true
		}
	}
	return strings.Contains(s, `"msg":`) || strings.Contains(s, `"_entry":`) || strings.Contains(s, `"message":`) && !strings.Contains(s, `"apiVersion":`)
}

func isLogfmtRecord(s string) bool {
	word, rest := cutWord(s)
	if strings.HasPrefix(word, `"msg"=`) || strings.HasPrefix(rest, `"msg"=`) { // klogr, with or without a logger's name
		return true
	}
	key, _, ok := strings.Cut(word, "=")
	return ok && isKey(key) && (key == "msg" || key == "time" || key == "level" || strings.Contains(s, " msg="))
}

// isKlogRecord reports whether s is a structured message of klog: a quoted message and fields.
func isKlogRecord(s string) bool {
	if !strings.HasPrefix(s, `"`) {
		return false
	}
	word, _ := cutWord(strings.TrimLeft(s[ValueEnd(s):], " "))
	key, _, ok := strings.Cut(word, "=")
	return ok && isKey(strings.Trim(key, `"`))
}

// startsRecord reports whether a line is the start of a log message or a panic.
func startsRecord(line string, in setting) bool {
	h, body := parseHeader(line)
	if body == "" {
		return h.klog
	}
	return h.certain() || h.level != "" && (in != inProse || !strings.Contains(body, "`")) || h.time != "" && in == inCode ||
		isJSONRecord(body) || isLogfmtRecord(body) || isKlogRecord(body) ||
		strings.HasPrefix(body, "panic: ") || strings.HasPrefix(body, "fatal error: ") ||
		strings.HasPrefix(body, "goroutine ") && strings.HasSuffix(body, "[running]:")
}
