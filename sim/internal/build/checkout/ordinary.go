package checkout

import (
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// ErrNoMain means that a controller cannot be built as an ordinary program.
var ErrNoMain = errors.New("expected an operator that runs from its own main function, with its source")

// An Ordinary is a controller's program as go build makes it: with the unpatched runtime, and with nothing of vmreplay.
type Ordinary struct {
	Binary string
	// Pod has the paths of its image relative to Dir.
	Pod agent.Pod
	Dir string
}

// BuildOrdinary builds the program of a controller with a patch set, or finds it in the cache.
func (s *Subject) BuildOrdinary(c scenario.Controller, setName string) (*Ordinary, error) {
	from, setName := s.treeOf(c, setName)
	switch {
	case isBuiltIn(c):
		return nil, fmt.Errorf("%w, found the built-in model %s", ErrNoMain, c.Name)
	case from.binaries == nil:
		return nil, fmt.Errorf("%w, found a bundle", ErrNoMain)
	case from.main == nil:
		return nil, fmt.Errorf("%w, found that a binding starts %s", ErrNoMain, c.Name)
	}
	set, err := parseSet(from.Patches, setName)
	if err != nil {
		return nil, err
	}
	changes, err := from.changesOf(set)
	if err != nil {
		return nil, err
	}
	binary, err := from.binaries.OrdinaryBinary(changes)
	return &Ordinary{Binary: binary, Pod: *from.main, Dir: from.tree.packageDir()}, err
}
