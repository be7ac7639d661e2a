//go:build !linux

package sandbox

import (
	"net"
	"time"
)

// A Process is a sandbox. This system has none.
type Process struct{}

// Create fails with ErrUnavailable.
func Create(*Spec) (*Process, error) { return nil, ErrUnavailable }

// Start fails with ErrUnavailable.
func (*Process) Start() error { return ErrUnavailable }

// Wait fails with ErrUnavailable.
func (*Process) Wait() error { return ErrUnavailable }

// Kill does nothing.
func (*Process) Kill() {}

// CPUTime returns 0.
func (*Process) CPUTime() time.Duration { return 0 }

// Listen fails with ErrUnavailable.
func (*Process) Listen([4]byte, int) (net.Listener, error) { return nil, ErrUnavailable }

// Dial fails with ErrUnavailable.
func (*Process) Dial(int) (net.Conn, error) { return nil, ErrUnavailable }
