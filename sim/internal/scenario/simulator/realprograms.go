package simulator

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A realProgram records that a real program replaces a fake cluster component or a built-in
// controller type.
type realProgram struct {
	name    string
	objects []scenario.Object // objects from the real program's manifests, which the built-in version does not need
}

// A pace is the processing latency of a fake component that a real program replaces. Real code
// takes no virtual time and would win races that it loses in a real cluster, so its watch events
// are delayed by this much.
type pace struct {
	process string
	latency time.Duration
}

// WithReal implements the method of run.Simulator.
func (s *simulator) WithReal(part string, manifests ...string) (*run.Simulator, error) {
	objects, err := objectsOf(manifests)
	if err == nil {
		err = dryRunObjects(&scenario.Scenario{Given: scenario.Given{Objects: objects}}, s.resources)
	}
	more := *s
	more.real = append(slices.Clip(s.real), realProgram{part, objects})
	more.public = run.NewSimulator(&more)
	return more.public, err
}

func objectsOf(paths []string) (all []scenario.Object, _ error) {
	var problems []error
	read := func(file string, text []byte) {
		nodes, err := manifest.Objects(file, text)
		problems = append(problems, err)
		for _, n := range nodes {
			o := scenario.Object{Pos: scenario.Pos{File: file, Line: n.Line, Column: n.Column}}
			if o.Content, err = manifest.Content(n); err != nil {
				problems = append(problems, fmt.Errorf("%s: %w", o.Pos, err))
			}
			all = append(all, o)
		}
	}
	for _, path := range paths {
		if err := manifest.Files(path, read); err != nil {
			return nil, err
		}
	}
	return all, errors.Join(problems...)
}

// addReal substitutes the real programs for the fakes and controllers that the scenario uses.
func (s *compiled) addReal() {
	for _, r := range s.sim.real {
		if slices.Contains(s.activeFakes, r.name) {
			s.replaceFake(r.name)
		}
		if slices.ContainsFunc(s.Controllers, func(c scenario.Controller) bool { return c.Type == r.name }) {
			s.installed = append(s.installed, r.objects...)
		}
	}
}

// replaceFake removes a fake cluster component from the scenario and adds a controller in its
// place, whose type is the fake's name.
func (s *compiled) replaceFake(name string) {
	s.activeFakes = slices.DeleteFunc(slices.Clone(s.activeFakes), func(other string) bool { return other == name })
	c := scenario.Controller{Name: s.sim.catalog.Processes[name], Type: name, Variant: scenario.Alone, Pos: s.Pos}
	if !slices.Contains(s.Controllers, c) { // already present when a search recompiles the scenario
		told := *s.Scenario
		told.Controllers = append(slices.Clip(told.Controllers), c)
		s.Scenario = &told
	}
	s.inheritSettings(name, c.Name)
}

// inheritSettings gives real processes the latency of the fake that they replace, and notes its other settings as ignored.
func (s *compiled) inheritSettings(name string, processes ...string) {
	for _, d := range s.sim.fakes {
		for _, setting := range d.Settings {
			switch _, set := s.Given.Settings[setting.Key]; {
			case d.Name != name:
			case setting.Pace:
				think, _ := time.ParseDuration(cmp.Or(s.settings()[setting.Key], setting.Default)) // the setting and its default are already validated
				for _, process := range processes {
					s.paces = append(s.paces, pace{process, think})
				}
			case set:
				s.ignoredSettings = append(s.ignoredSettings, run.Advice{Kind: run.IgnoredSetting, Subject: setting.Key, Names: []string{name}})
			}
		}
	}
}
