package view

import (
	"os/exec"
	"runtime"
	"syscall"
)

// A Starter starts a program on the host, and returns its process ID.
type Starter = func(path string, args []string, attr *syscall.ProcAttr) (int, error)

// An isolator runs programs apart from the host's network, files and processes.
type isolator interface {
	// Start starts a program in a view. It returns an UnavailableError if the system does not allow the isolation.
	Start(view *FileView, path string, args []string, attr syscall.ProcAttr, start Starter) (int, error)
	// Supervise is the main function of the process that start creates. It does not return.
	Supervise(args []string)
	// checkForPods returns why start would fail for an operator, or nil.
	checkForPods() error
	// PrepareMemory lets a child keep its temporary folder in memory, if that is the only way to isolate its programs.
	PrepareMemory(cmd *exec.Cmd, folder string)
	// MoveIntoMemory does so in that child. It does nothing in any other process.
	MoveIntoMemory() error
	// wrap makes a command run in a view, or returns why the system does not allow that.
	wrap(cmd *exec.Cmd, view *FileView) error
	// RaiseLoopback lets the processes of a new network namespace connect to each other. On failure they cannot.
	RaiseLoopback()
	IsOpaque(hostPath string) bool
}

// namespaces is an isolator on Linux. Elsewhere it has no methods.
type namespaces struct{}

// SupervisorName is os.Args[0] of a process that calls isolator.supervise.
const SupervisorName = "vmreplay-supervisor"

// SystemIsolator returns an UnavailableError on any system but Linux.
func SystemIsolator() (isolator, error) {
	if s, ok := any(namespaces{}).(isolator); ok {
		return s, nil
	}
	return nil, UnavailableError(runtime.GOOS + " has no namespaces")
}
