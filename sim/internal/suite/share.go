package suite

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ShareOfRun says how a run has divided its tests among shards.
type ShareOfRun struct {
	// Package is the import path of the binary's package.
	Package string
	// Specs is zero unless the run has divided specs.
	GoTests, Specs DividedTests
	// Shared names the Go tests that run in every shard, because each shard needs them to run its specs.
	Shared []string `json:",omitempty"`
	// Uncounted holds the passed tests that only serve this shard's specs, or that the first shard counts.
	Uncounted []wire.Test `json:",omitempty"`
}

// DividedTests are the top-level Go tests of a binary, or its specs.
type DividedTests struct {
	// Digest identifies the list that was divided. Two shards with equal digests have made the same division.
	Digest string
	// Selected holds those that the filters select, in any shard.
	Selected []wire.Test
}

// IsShared reports whether a test runs in every shard: it is a Go test that runs Ginkgo, or a subtest of one.
func (s *ShareOfRun) IsShared(test wire.Test) bool {
	top, _, _ := strings.Cut(test.Name, "/")
	return test.Kind == wire.GoTest && slices.Contains(s.Shared, top)
}

// Counts reports whether a passed test belongs into the reports of its shard. s may be nil.
func (s *ShareOfRun) Counts(test wire.Test) bool {
	return s == nil || !slices.Contains(s.Uncounted, test)
}
