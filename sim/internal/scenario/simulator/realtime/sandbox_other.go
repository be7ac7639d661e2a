//go:build !linux

package realtime

import (
	"net"
	"time"
)

// A SandboxProcess is a sandbox. This system has none.
type SandboxProcess struct{}

// CreateSandbox fails with ErrNoSandbox.
func CreateSandbox(*SandboxSpec) (*SandboxProcess, error) { return nil, ErrNoSandbox }

// Start fails with ErrNoSandbox.
func (*SandboxProcess) Start() error { return ErrNoSandbox }

// Wait fails with ErrNoSandbox.
func (*SandboxProcess) Wait() error { return ErrNoSandbox }

// Kill does nothing.
func (*SandboxProcess) Kill() {}

// CPUTime returns 0.
func (*SandboxProcess) CPUTime() time.Duration { return 0 }

// Listen fails with ErrNoSandbox.
func (*SandboxProcess) Listen([4]byte, int) (net.Listener, error) { return nil, ErrNoSandbox }

// Dial fails with ErrNoSandbox.
func (*SandboxProcess) Dial(int) (net.Conn, error) { return nil, ErrNoSandbox }
