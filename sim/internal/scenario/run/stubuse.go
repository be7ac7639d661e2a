package run

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// StubUse records which stubs of a scenario have answered during a run.
type StubUse struct {
	// Used holds the positions of the stubs that have answered.
	Used []scenario.Pos
	// Asked holds the first distinct paths, statements and commands that the controllers have sent.
	Asked []string
	// Systems names the external systems of packs that the controllers have called.
	Systems []string
}

// maxAsked bounds StubUse.Asked, which serves only to suggest a correction.
const maxAsked = 100

// Call records that a controller has called an external system of a pack.
func (u *StubUse) Call(system string) {
	if !slices.Contains(u.Systems, system) {
		u.Systems = append(u.Systems, system)
	}
}

// Answer records that the stub at a position has answered.
func (u *StubUse) Answer(stub scenario.Pos) {
	if !slices.Contains(u.Used, stub) {
		u.Used = append(u.Used, stub)
	}
}

// Ask records a request to the stubs.
func (u *StubUse) Ask(request string) {
	if len(u.Asked) < maxAsked && !slices.Contains(u.Asked, request) {
		u.Asked = append(u.Asked, request)
	}
}

// StubUse returns the record of a run.
func (r *Result) StubUse() *StubUse { return &r.stubs }
