package racefile

import (
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An access is the layout of a wire.MemoryAccess in a file.
type access struct {
	Kind    wire.AccessKind `yaml:"access,omitempty"`
	Site    text            `yaml:"site,omitempty"`
	Stack   []text          `yaml:"stack,omitempty"`
	Created []text          `yaml:"created,omitempty"`
}

// accessesOf returns nil if race is nil.
func accessesOf(race *wire.DataRace, line func(wire.StackLine) text) (all []access) {
	if race == nil {
		return nil
	}
	for _, a := range race.Accesses {
		all = append(all, access{a.Kind, line(a.Site), each(a.Stack, line), each(a.Creation, line)})
	}
	return all
}

func (r reader) dataRace(f *wire.FailedAssertion) syntax.Field {
	var all []wire.MemoryAccess
	return syntax.List(r.in, "dataRace", "the two accesses, the later one first", &all, r.access).Then(func(n *yaml.Node) {
		f.DataRace = &wire.DataRace{}
		if len(all) != len(f.DataRace.Accesses) {
			r.in.Errorf(r.in.Pos(n), "dataRace: expected two accesses, found %d: restore the file, or search again", len(all))
		}
		copy(f.DataRace.Accesses[:], all)
	})
}

func (r reader) access(a *wire.MemoryAccess) syntax.Mapping {
	return syntax.Mapping{What: "the access", Fields: syntax.Fields{
		r.in.OneOf("access", "what the goroutine does", (*string)(&a.Kind), string(wire.AccessRead), string(wire.AccessWrite)),
		r.frame("site", func(line wire.StackLine) { a.Site = line }),
		r.stack(&a.Stack),
		r.list(r.frame("created", func(line wire.StackLine) { a.Creation = append(a.Creation, line) })),
	}}
}

// IsDataRace reports whether the finding needs a binary with the race detector.
func (f *RaceFile) IsDataRace() bool { return f.Race.Failure.DataRace != nil }
