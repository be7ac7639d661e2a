package saved

import (
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
)

// An ArgumentKind is the type of thing that an argument names.
type ArgumentKind int

const (
	// Path is an argument that names nothing below: a scenario's file, folder or name, or something that does not exist.
	Path ArgumentKind = iota
	// ScenarioFinding is the ID of a finding of try, explore or diff. The file of such a finding is a scenario, and so a Path.
	ScenarioFinding
	// SuiteFinding is the ID or the file of a finding of vmreplay test.
	SuiteFinding
	// Trace is the trace that a plain run of vmreplay test has printed.
	Trace
)

// An Argument is the argument of a command, with the thing that it names.
type Argument struct {
	// Text is what the user has typed.
	Text string
	Kind ArgumentKind
	// Race is set for a SuiteFinding.
	Race *racefile.RaceFile
	// Traced is set for a Trace.
	Traced *plainrun.TracedCommand
}

// Resolve finds out what an argument names. It returns an error if that is a damaged finding of a suite, or a damaged trace,
// and for a shortened or mistyped ID.
func Resolve(text string) (Argument, error) {
	race, err := racefile.Find(text)
	if err != nil {
		return Argument{}, err
	}
	if race != nil {
		return Argument{Text: text, Kind: SuiteFinding, Race: race}, nil
	}
	traced, err := plainrun.Find(text)
	if err != nil {
		return Argument{}, err
	}
	if traced != nil {
		return Argument{Text: text, Kind: Trace, Traced: traced}, nil
	}
	if scenariofiles.KnowsFinding(text) {
		return Argument{Text: text, Kind: ScenarioFinding}, nil
	}
	return Argument{Text: text, Kind: Path}, rejectNearMiss(text)
}
