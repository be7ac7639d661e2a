package testbinary

import (
	"os"
	"syscall"
	_ "unsafe" // for go:linkname
)

//go:linkname hasOutputFiles github.com/onsi/ginkgo/v2/internal.vmreplayHasOutputFiles
var hasOutputFiles bool

// outputFileHook returns an empty file in which a process of ginkgo -p collects the output of a spec.
//
//go:linkname outputFileHook github.com/onsi/ginkgo/v2/internal.vmreplayOutputFile
var outputFileHook func() (*os.File, error)

// installSpecOutput keeps Ginkgo from pointing standard output at a pipe, which would block the process once it is full.
// path is free for a temporary file, and defaults is wire.BinarySettings.Defaults.
func installSpecOutput(path string, defaults map[string]string) {
	if !hasOutputFiles { // this mode misses a logger that has kept the earlier os.Stderr
		defaults["ginkgo.output-interceptor-mode"] = "swap"
		return
	}
	// os.CreateTemp would draw random numbers, which a repetition in one process does not draw.
	outputFileHook = func() (*os.File, error) {
		fd, err := syscall.Open(path, syscall.O_CREAT|syscall.O_EXCL|syscall.O_RDWR|syscall.O_APPEND|syscall.O_CLOEXEC, 0o600)
		if err != nil {
			return nil, &os.PathError{Op: "open", Path: path, Err: err}
		}
		return os.NewFile(uintptr(fd), path), syscall.Unlink(path)
	}
}
