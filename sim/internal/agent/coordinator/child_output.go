package coordinator

import (
	"bytes"
	"io"
	"regexp"
	"strings"
	"sync"
)

// Limits on a child's output. A goroutine dump is long and its first lines matter most, so much
// more is kept than shown.
const (
	keptOutput = 256 << 10
	shownLines = 60
)

// An outputTail keeps the last bytes that a child wrote.
type outputTail struct {
	mu   sync.Mutex
	buf  []byte
	copy io.Writer // receives everything; may be nil
}

func (t *outputTail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.copy != nil {
		_, _ = t.copy.Write(p) // a broken copy must not break the child's pipe
	}
	t.buf = append(t.buf, p...)
	if over := len(t.buf) - keptOutput; over > keptOutput {
		t.buf = append(t.buf[:0], t.buf[over:]...)
	}
	return len(p), nil
}

// crashOutput returns the output from the line where the runtime or package testing starts to
// report a crash. If there is no such line, it returns the last lines.
func (t *outputTail) crashOutput() string {
	t.mu.Lock()
	text := string(bytes.TrimSpace(t.buf))
	t.mu.Unlock()
	lines := strings.Split(repanicFrames.ReplaceAllString(text, "$1"), "\n")
	for i, l := range lines {
		if startsCrashReport(l) {
			return strings.Join(lines[i:min(len(lines), i+shownLines)], "\n")
		}
	}
	return strings.Join(lines[max(0, len(lines)-shownLines):], "\n")
}

// runningStacks returns a part of the list of goroutines that SIGQUIT makes the runtime print: those that were running, and the
// first one, which initializes the packages. The idle ones and the registers of the CPU do not say why a child was silent.
func (t *outputTail) runningStacks() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var lines []string
	for stack := range strings.SplitSeq(string(t.buf), "\n\n") {
		header, _, _ := strings.Cut(stack, "\n")
		isRunning := strings.HasPrefix(header, "goroutine ") && strings.Contains(header, " [running")
		if isRunning || strings.HasPrefix(header, "goroutine 1 ") {
			lines = append(lines, strings.Split(stack, "\n")...)
		}
	}
	return strings.Join(lines[:min(len(lines), shownLines)], "\n")
}

// repanicFrames matches the lines that exitOnPanic adds to a stack trace when it panics again. They
// say nothing about the cause.
var repanicFrames = regexp.MustCompile(` \[recovered, repanicked\](\n(?:.*\n)*?goroutine .*\n)\S*/pod\.exitOnPanic\(.*\n.*\npanic\(.*\n.*\n`)

func startsCrashReport(line string) bool {
	for _, start := range []string{"panic: ", "fatal error: ", "runtime: ", "SIGQUIT: ", "--- FAIL: ", "testing: "} {
		if strings.HasPrefix(line, start) {
			return true
		}
	}
	return false
}
