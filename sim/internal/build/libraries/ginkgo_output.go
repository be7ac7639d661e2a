package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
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
				return &vmreplayInterceptor{}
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
)

var vmreplayHasOutputFiles = true

var vmreplayOutputFile func() (*os.File, error)

type vmreplayInterceptor struct {
	descriptors    dupSyscallOutputInterceptorImpl
	stdout, stderr *os.File
	// file is nil unless output is being intercepted.
	file      *os.File
	forwardTo io.Writer
	collected strings.Builder
}

func (i *vmreplayInterceptor) StartInterceptingOutput() {
	i.StartInterceptingOutputAndForwardTo(io.Discard)
}

func (i *vmreplayInterceptor) StartInterceptingOutputAndForwardTo(w io.Writer) {
	if i.file != nil {
		return
	}
	i.collected.Reset()
	i.forwardTo = w
	i.ResumeIntercepting()
}

func (i *vmreplayInterceptor) StopInterceptingAndReturnOutput() string {
	i.PauseIntercepting()
	return i.collected.String()
}

func (i *vmreplayInterceptor) ResumeIntercepting() {
	if i.file != nil {
		return
	}
	file, err := vmreplayOutputFile()
	if err != nil {
		i.collected.WriteString("vmreplay cannot collect the output: " + err.Error() + "\n")
		return
	}
	if i.stdout == nil {
		i.stdout, i.stderr = i.descriptors.CreateStdoutStderrClones()
	}
	i.file = file
	debug.SetCrashOutput(i.stderr, debug.CrashOptions{}) // nobody reads the file after a crash
	i.descriptors.ConnectPipeToStdoutStderr(file)
}

func (i *vmreplayInterceptor) PauseIntercepting() {
	file := i.file
	if file == nil {
		return
	}
	defer file.Close()
	i.file = nil
	i.descriptors.RestoreStdoutStderrFromClones(i.stdout, i.stderr)
	debug.SetCrashOutput(nil, debug.CrashOptions{})
	output, _ := io.ReadAll(io.NewSectionReader(file, 0, math.MaxInt64))
	i.collected.Write(output)
	if i.forwardTo != nil && len(output) > 0 {
		i.forwardTo.Write(output)
	}
}

func (i *vmreplayInterceptor) Shutdown() {
	i.PauseIntercepting()
	if i.stdout != nil {
		i.descriptors.ShutdownClones(i.stdout, i.stderr)
		i.stdout = nil
	}
}
`,
	},
}
