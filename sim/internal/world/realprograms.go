package world

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A realPart is a stand-in, or a type of controller, in whose place the real program runs.
type realPart struct {
	name    string
	objects []story.Object // that its installation has, and the model does without
}

// A pace is the time that a stand-in takes to think. Real code takes no virtual time, and would
// win races against all others that it loses in a cluster: so it hears of everything that much later.
type pace struct {
	process string
	think   time.Duration
}

// WithReal is the simulator in whose stories a real program plays a stand-in or a type of
// controller, with the objects of some manifests. The stand-in's process becomes one of the
// story's controllers, which Options.Runner has to run.
func (s *Simulator) WithReal(part string, manifests ...string) (*Simulator, error) {
	objects, err := objectsOf(manifests)
	if err == nil {
		err = tryObjects(&story.Scenario{Given: story.Given{Objects: objects}}, s.resources)
	}
	more := *s
	more.real = append(slices.Clip(s.real), realPart{part, objects})
	return &more, err
}

func objectsOf(paths []string) (all []story.Object, _ error) {
	var problems []error
	read := func(file string, text []byte) {
		nodes, err := manifest.Objects(file, text)
		problems = append(problems, err)
		for _, n := range nodes {
			o := story.Object{Pos: story.Pos{File: file, Line: n.Line, Column: n.Column}}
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

// addReal makes room for the real programs whose parts the story has.
func (s *Story) addReal() {
	for _, r := range s.sim.real {
		if slices.Contains(s.playing, r.name) {
			s.replaceStandIn(r.name)
		}
		if slices.ContainsFunc(s.Controllers, func(c story.Controller) bool { return c.Type == r.name }) {
			s.installed = append(s.installed, r.objects...)
		}
	}
}

// replaceStandIn makes a controller of it, whose type is the stand-in's name.
func (s *Story) replaceStandIn(name string) {
	s.playing = slices.DeleteFunc(slices.Clone(s.playing), func(other string) bool { return other == name })
	c := story.Controller{Name: s.sim.catalog.Processes[name], Type: name, Variant: story.Alone, Pos: s.Pos}
	if !slices.Contains(s.Controllers, c) { // it is there if a search compiles the story anew
		told := *s.Scenario
		told.Controllers = append(slices.Clip(told.Controllers), c)
		s.Scenario = &told
	}
	for _, d := range s.sim.standIns {
		for _, setting := range d.Settings {
			switch _, set := s.Given.Settings[setting.Key]; {
			case d.Name != name:
			case setting.Pace:
				think, _ := time.ParseDuration(cmp.Or(s.settings()[setting.Key], setting.Default)) // both were checked
				s.paces = append(s.paces, pace{c.Name, think})
			case set:
				s.unheeded = append(s.unheeded, Advice{Kind: IgnoredSetting, Subject: setting.Key, Names: []string{name}})
			}
		}
	}
}
