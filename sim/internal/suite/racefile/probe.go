package racefile

import (
	"errors"
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A probe is the layout of a wire.PlannedProbe in a file.
type probe struct {
	After  text             `yaml:"after,omitempty"`
	Paced  bool             `yaml:"paced,omitempty"`
	Action wire.ProbeAction `yaml:"action"`
	Kind   text             `yaml:"kind,omitempty"`
	Number int              `yaml:"number,omitempty"`
}

// probeOf returns nil for nil.
func probeOf(p *wire.PlannedProbe) *probe {
	if p == nil {
		return nil
	}
	return &probe{After: text(p.After), Paced: p.IsPaced, Action: p.Action, Kind: text(p.Target.Kind), Number: p.Target.Number}
}

func (r reader) probe(s *races.Schedule) syntax.Field {
	p := new(wire.PlannedProbe)
	fields := syntax.Fields{
		r.in.Text("after", "the write after which the last test stops", &p.After),
		r.in.Bool("paced", "the test waits for idle controllers before each earlier write", &p.IsPaced),
		r.in.OneOf("action", "what the probe does", (*string)(&p.Action), string(wire.ProbeEnqueue), string(wire.ProbeDelete), string(wire.ProbeRecreate)).Needed(),
		r.in.Text("kind", "the kind of the object that is deleted", &p.Target.Kind),
		r.in.Int("number", "the place of that object among those of its kind, in the order of creation", &p.Target.Number, 1),
	}
	return r.in.Mapping("probe", "the step beyond the last test", syntax.Mapping{What: "the probe", Fields: fields}).Then(func(*yaml.Node) { s.Probe = p })
}

func (r reader) rule(to *probes.ProbeRule) syntax.Field {
	var names []string
	for _, rule := range probes.Rules {
		names = append(names, string(rule))
	}
	return r.in.OneOf("rule", "the rule that the probe has seen violated", (*string)(to), names...)
}

// checkProbe rejects a finding whose replay would test nothing.
func checkProbe(race *races.Race) error {
	const remedy = ": restore the file, or search again"
	p := race.Schedule.Probe
	switch {
	case p == nil && race.Verdict.Rule == "":
		return nil
	case p == nil:
		return fmt.Errorf(`expected the section "probe" for the rule %q, found none`+remedy, race.Verdict.Rule)
	case race.Verdict.Rule == "":
		return errors.New(`expected a "rule" in the section "observed" of a probe, found none` + remedy)
	case p.Action != wire.ProbeEnqueue && p.Target.Kind == "":
		return fmt.Errorf(`probe: expected the "kind" of the object to %s, found none`+remedy, p.Action)
	case p.Action == wire.ProbeEnqueue && p.Target != (wire.ProbeTarget{}):
		return errors.New(`probe: expected no "kind" and no "number" for the action enqueue, which deletes nothing, found one of those` + remedy)
	case race.IsUnfinished || race.Advice != "" || race.Failure.DataRace != nil:
		return errors.New(`expected a probe without "unfinished", "advice" and "dataRace", found one of those` + remedy)
	}
	return nil
}
