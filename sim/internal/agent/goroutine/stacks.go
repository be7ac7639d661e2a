package goroutine

import (
	"bytes"
	"fmt"
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// Names of the pprof labels that the goroutines of a process inherit.
const (
	LabelRun     = "vmreplay-run"
	LabelProcess = "vmreplay-process"
)

// CurrentBubble returns the ID of the caller's bubble, or 0 outside a bubble. It parses the stack
// header, "goroutine 8 [running, synctest bubble 3]:".
func CurrentBubble() uint64 {
	var buf [128]byte
	return bubbleOf(string(buf[:runtime.Stack(buf[:], false)]))
}

func bubbleOf(stack string) uint64 {
	header, _, _ := strings.Cut(stack, "\n")
	_, rest, ok := strings.Cut(header, "synctest bubble ")
	if !ok {
		return 0
	}
	n, _ := strconv.ParseUint(rest[:len(rest)-len(strings.TrimLeft(rest, "0123456789"))], 10, 64)
	return n
}

// allStacks returns the stacks of all goroutines.
func allStacks() []string {
	const usualStack = 2 << 10 // each attempt with too small a buffer stops the world again
	buf := make([]byte, 1<<20+usualStack*runtime.NumGoroutine())
	for {
		n := runtime.Stack(buf, true)
		if n < len(buf) {
			return strings.Split(strings.TrimSpace(string(buf[:n])), "\n\n")
		}
		buf = make([]byte, 2*len(buf))
	}
}

// BubbleStacks returns the stacks of all goroutines in a bubble.
func BubbleStacks(bubble uint64) []string {
	var out []string
	for _, s := range allStacks() {
		isNested := self.ServesSuite && bubbleOf(s) > bubble // a test has called synctest.Test
		if bubbleOf(s) == bubble || isNested {
			out = append(out, strings.TrimSpace(s))
		}
	}
	return out
}

// Current returns the prefix that identifies the caller's stack in a dump, such as
// "goroutine 8 ".
func Current() string {
	var buf [64]byte
	name, _, _ := strings.Cut(string(buf[:runtime.Stack(buf[:], false)]), "[")
	return name
}

// StackOf returns the stack of one goroutine, or "" if it has exited.
func StackOf(prefix string) string {
	for _, s := range allStacks() {
		if strings.HasPrefix(s, prefix) {
			return s
		}
	}
	return ""
}

// Leaked describes the goroutines that outlived a run: their labels give the process, and their
// stacks show where they are blocked. The first line of a description enters the IDs of findings
// and must not change.
func Leaked(label string, bubble uint64) []string {
	var out []string
	var profile bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err == nil {
		_, entries, _ := strings.Cut(profile.String(), "\n") // skip the total, which includes other runs
		for s := range strings.SplitSeq(entries, "\n\n") {
			if process, ok := labelled(s, label); ok {
				out = append(out, fmt.Sprintf("process %s left a goroutine:\n%s", process, strings.TrimSpace(s)))
			}
		}
	}
	if len(out) == 0 {
		for _, s := range BubbleStacks(bubble) {
			out = append(out, "a goroutine stayed:\n"+s)
		}
	}
	return out
}

// labelled returns the process name from the label line of a goroutine profile entry, `# labels:
// {"vmreplay-process":"p", "vmreplay-run":"7"}`, if the entry belongs to the run.
func labelled(entry, run string) (process string, ok bool) {
	if !strings.Contains(entry, fmt.Sprintf("%q:%q", LabelRun, run)) {
		return "", false
	}
	_, rest, ok := strings.Cut(entry, fmt.Sprintf("%q:\"", LabelProcess))
	if !ok {
		return "", false
	}
	process, _, ok = strings.Cut(rest, `"`)
	return process, ok
}

// Labels returns the calling goroutine's pprof labels. Every goroutine that a simulated
// process starts has labels. Goroutines started during package initialization run in real time and
// have none.
//
//go:linkname Labels runtime/pprof.runtime_getProfLabel
func Labels() unsafe.Pointer
