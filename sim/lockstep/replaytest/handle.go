//go:build !windows

package replaytest

import "github.com/vmreplay/vmreplay/sim/internal/agent/network"

// Handle links the Go handler of an application that vmreplay.yaml declares. start is the function New of the
// handler's file. Call Handle from an init function of the test.
func Handle[P, H any](application string, start func(pod P) H) { network.Handle(application, start) }
