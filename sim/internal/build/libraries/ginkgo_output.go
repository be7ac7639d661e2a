package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// Ginkgo points the descriptors 1 and 2 at a pipe. In a suite, a write to that pipe would block for ever once the pipe is
// full, because the goroutine that reads the pipe cannot run during another one's system call.
var ginkgoOutput = &patch.Patch{
	Name:       "ginkgo-output",
	Purpose:    "collects the output of a spec under ginkgo -p in a file instead of a pipe",
	Necessity:  patch.AddsCapability,
	Capability: capability.SpecOutput,
	Audience:   patch.OnlySuites,
	Module:     ginkgo,
	Edits: []patch.SourceEdit{
		patch.Func("internal/output_interceptor_unix.go", "NewOutputInterceptor").Prepend(`
			if vmreplayOutputFile != nil {
				return vmreplayIntercept(NoopOutputInterceptor{}.StopInterceptingAndReturnOutput)
			}`),
	},
	Adds: map[string]string{
		"internal/vmreplay_output.go": `package internal

import (
	"io"
	"math"
	"os"
	"runtime/debug"
	"strings"

	"golang.org/x/sys/unix"
)

var vmreplayHasOutputFiles = true

var vmreplayOutputFile func() (*os.File, error)

// The output has the type T, which is a string or, in newer versions, a buffer. The embedded interceptor supplies any
// method that a newer version adds.
type vmreplayInterceptor[T any] struct {
	NoopOutputInterceptor
	noOutput       func() T
	stdout, stderr *os.File
	// file is nil unless output is being intercepted.
	file      *os.File
	forwardTo io.Writer
	collected strings.Builder
}

func vmreplayIntercept[T any](noOutput func() T) *vmreplayInterceptor[T] {
	return &vmreplayInterceptor[T]{noOutput: noOutput}
}

func vmreplayClone(descriptor uintptr) *os.File {
	clone, _ := unix.FcntlInt(descriptor, unix.F_DUPFD_CLOEXEC, 0)
	return os.NewFile(uintptr(clone), "clone")
}

func vmreplayRedirect(stdout, stderr *os.File) {
	unix.Dup2(int(stdout.Fd()), 1)
	unix.Dup2(int(stderr.Fd()), 2)
}

func (i *vmreplayInterceptor[T]) StartInterceptingOutput() {
	i.StartInterceptingOutputAndForwardTo(io.Discard)
}

func (i *vmreplayInterceptor[T]) StartInterceptingOutputAndForwardTo(w io.Writer) {
	if i.file != nil {
		return
	}
	i.collected.Reset()
	i.forwardTo = w
	i.ResumeIntercepting()
}

func (i *vmreplayInterceptor[T]) StopInterceptingAndReturnOutput() T {
	i.PauseIntercepting()
	if text, isString := any(i.collected.String()).(T); isString {
		return text
	}
	output := i.noOutput()
	if buffer, isWriter := any(output).(io.Writer); isWriter {
		io.WriteString(buffer, i.collected.String())
	}
	return output
}

func (i *vmreplayInterceptor[T]) ResumeIntercepting() {
	if i.file != nil {
		return
	}
	file, err := vmreplayOutputFile()
	if err != nil {
		i.collected.WriteString("vmreplay cannot collect the output: " + err.Error() + "\n")
		return
	}
	if i.stdout == nil {
		i.stdout = vmreplayClone(1)
		i.stderr = vmreplayClone(2)
	}
	i.file = file
	debug.SetCrashOutput(i.stderr, debug.CrashOptions{}) // nobody reads the file after a crash
	vmreplayRedirect(file, file)
}

func (i *vmreplayInterceptor[T]) PauseIntercepting() {
	file := i.file
	if file == nil {
		return
	}
	defer file.Close()
	i.file = nil
	vmreplayRedirect(i.stdout, i.stderr)
	debug.SetCrashOutput(nil, debug.CrashOptions{})
	output, _ := io.ReadAll(io.NewSectionReader(file, 0, math.MaxInt64))
	i.collected.Write(output)
	if i.forwardTo != nil && len(output) > 0 {
		i.forwardTo.Write(output)
	}
}

func (i *vmreplayInterceptor[T]) Shutdown() {
	i.PauseIntercepting()
	if i.stdout != nil {
		i.stdout.Close()
		i.stderr.Close()
		i.stdout = nil
	}
}
`,
	},
}
