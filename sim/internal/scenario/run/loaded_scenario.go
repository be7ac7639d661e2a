package run

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// A LoadedScenario is a compiled scenario. It is immutable, so concurrent runs may share it.
type LoadedScenario struct {
	*scenario.Scenario
	simulator *Simulator
	compiled  Compiled
	// text is the content of the scenario's file, or nil: see WithText.
	text []byte
}

// WholeCluster stands in a list of fakes for all components of a working cluster, with its nodes and its storage class.
const WholeCluster = "cluster"

// Compiled holds the parts of a LoadedScenario that only package simulator reads, such as its fakes.
type Compiled interface {
	// SharesJitter reports whether all runs in this process draw the jitter of their retries from one source.
	SharesJitter() bool
	// HasRealNeighbour reports whether the scenario runs the program of a NeighbourSetup.
	HasRealNeighbour() bool
}

// NewLoadedScenario returns the LoadedScenario of a scenario that a simulator has compiled.
func NewLoadedScenario(s *scenario.Scenario, by *Simulator, c Compiled) *LoadedScenario {
	return &LoadedScenario{Scenario: s, simulator: by, compiled: c}
}

// WithText returns a copy of a LoadedScenario that keeps the text from which it was loaded, because that file will be replaced.
func (s *LoadedScenario) WithText(text []byte) *LoadedScenario {
	own := *s
	own.text = text
	return &own
}

// FileText returns the text of a LoadedScenario's file.
func (s *LoadedScenario) FileText() ([]byte, error) {
	if s.Expanded != nil {
		return s.Expanded, nil
	}
	if s.text != nil {
		return s.text, nil
	}
	return os.ReadFile(s.Pos.File)
}

// Compiled returns the parts that NewStory was given.
func (s *LoadedScenario) Compiled() Compiled { return s.compiled }

// Simulator returns the simulator that compiled the scenario.
func (s *LoadedScenario) Simulator() *Simulator { return s.simulator }

// Variants returns the variants of the scenario's controllers. The first is unpatched.
func (s *LoadedScenario) Variants() []string {
	if s.Type() == "" {
		return []string{scenario.Alone}
	}
	return s.simulator.Catalog().Controllers[s.Type()]
}

// Expected returns the sorted names of the checks that a variant is expected to fail.
func (s *LoadedScenario) Expected(variant string) []string {
	for _, r := range s.Verdicts.Red {
		if r.Variant == variant {
			return slices.Sorted(slices.Values(r.Checks))
		}
	}
	return nil
}

// CanOverlap reports whether all of the scenario's controllers are built from source trees. Most of its
// runs can then proceed concurrently in one process.
func (s *LoadedScenario) CanOverlap() bool {
	sharesJitter := s.compiled != nil && s.compiled.SharesJitter()
	return !sharesJitter && !slices.ContainsFunc(s.Controllers, func(c scenario.Controller) bool { return c.Type != TypeTree })
}

// SeenFrom returns the path by which a scenario in dir refers to file: relative, with forward
// slashes.
func SeenFrom(dir, file string) string {
	from, err1 := filepath.Abs(dir)
	to, err2 := filepath.Abs(file)
	relative, err3 := filepath.Rel(from, to)
	if errors.Join(err1, err2, err3) != nil {
		relative = file
	}
	return filepath.ToSlash(relative)
}
