package machine

import (
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname runningFunctions runtime.vmreplaySample
var runningFunctions func(pcs []uintptr, functions []string, next int64) []string

// A Sampler writes wire.BinarySettings.SampleFile from outside the bubble. A sample takes no lock and allocates nothing,
// because a test can count allocations.
type Sampler struct {
	// due is nil if the run takes no samples.
	due        <-chan time.Time
	timer      *time.Timer
	descriptor int
	test       atomic.Pointer[string]
	module     string

	pcs       [128]uintptr
	functions [128]string
	line      [4096]byte
}

// NewSampler must be called outside the bubble. The first sample is due after some real time.
func NewSampler(path string, first time.Duration) *Sampler {
	s := &Sampler{module: stacks.OwnModule()}
	s.test.Store(new(string))
	descriptor, err := syscall.Open(path, syscall.O_WRONLY|syscall.O_APPEND|syscall.O_CLOEXEC, 0)
	if err == nil { // no verdict depends on samples
		s.descriptor = descriptor
		s.timer = time.NewTimer(first)
		s.due = s.timer.C
	}
	return s
}

// Observe notes which test runs, so that a sample can name it.
func (s *Sampler) Observe(p wire.TestProgress) {
	if name := p.Name; p.State == wire.Running {
		s.test.Store(&name)
	}
}

func (s *Sampler) take() {
	stack := runningFunctions(s.pcs[:], s.functions[:], int64(wire.SampleInterval))
	caller, callee := busyCall(stack, s.module)
	file, number := s.lineIn(caller, stack)
	line := s.line[:0]
	for _, text := range [...]string{*s.test.Load(), caller, callee, file} {
		line = strconv.AppendQuote(line, text)
		line = append(line, ' ')
	}
	line = strconv.AppendInt(line, int64(number), 10)
	line = append(line, '\n')
	_, _ = syscall.Write(s.descriptor, line) // the reader skips a line that is cut off
	s.timer.Reset(wire.SampleInterval)
}

// lineIn returns the line at which a function of the sampled stack is. The calls that the compiler has inlined into that function
// precede it under its name, and FuncForPC would allocate for those.
func (s *Sampler) lineIn(function string, stack []string) (file string, line int) {
	i := slices.Index(stack, function)
	if i < 0 {
		return "", 0
	}
	for i+1 < len(stack) && stack[i+1] == function {
		i++
	}
	f := runtime.FuncForPC(s.pcs[i] - 1)
	if f == nil {
		return "", 0
	}
	return f.FileLine(s.pcs[i] - 1)
}

// busyCall reduces a stack, which begins with its innermost function, to the two functions of wire.SampleFormat.
func busyCall(stack []string, module string) (caller, callee string) {
	for _, function := range stack {
		if isInModule(function, module) {
			return function, callee
		}
		if !strings.HasPrefix(function, "runtime.") {
			callee = function
		}
	}
	if strings.HasPrefix(callee, "vmreplay/") || strings.HasPrefix(callee, "testing/synctest.") {
		return "", ""
	}
	return "", callee
}

// isInModule reports whether a function belongs to a package of a module, or to the external tests of its root.
func isInModule(function, module string) bool {
	rest, hasPrefix := strings.CutPrefix(function, module)
	rest = strings.TrimPrefix(rest, "_test")
	return hasPrefix && strings.IndexAny(rest, "./") == 0
}
