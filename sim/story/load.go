package story

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Load reads the scenario in one file of fsys. Fixtures are read from fixtures:
// the fixture "base/two-nodes" is its file base/two-nodes.yaml. Names are
// checked against cat. The error is an Errors
// with all problems of the file and of the fixtures it names.
//
// File names in positions are as fsys knows them, unless it is syntax.Named.
func Load(fsys fs.FS, file string, fixtures fs.FS, cat Catalog) (*Scenario, error) {
	if _, isNamed := fixtures.(syntax.Named); fixtures != nil && !isNamed {
		fixtures = folder{fixtures, "fixtures"} // a scenario may have the same path below its own
	}
	l := &loader{Scope: syntax.NewScope(cat), fixtures: fixtures, loaded: map[string]bool{}, checks: map[string]*check.Check{}}
	var s *Scenario
	if r := l.Open(fsys, file); r != nil && r.IsA(APIVersion, KindScenario) {
		s = &Scenario{Pos: r.Pos(r.Root)}
		d := &document{Reader: r, load: l, name: strings.TrimSuffix(path.Base(file), path.Ext(file))}
		s.Given.CRDs, s.Given.Settings = d.crds(), maps.Clone(cat.Usual)
		d.FrontEnds = s.Given.FrontEnds()
		d.laterKinds()
		r.Read(r.Root, d.scenario(s))
	}
	if err := l.Finish(syntax.Display(fsys, file)); err != nil {
		return nil, err
	}
	l.addDefaults(s)
	s.Deprecations = l.Deprecations
	return s, nil
}

// LoadAll reads the scenarios of several files. It returns those that could be
// read, in the order given, beside an Errors for the others.
func LoadAll(sources []Source, cat Catalog) ([]*Scenario, error) {
	var all []*Scenario
	var errs Errors
	for _, source := range sources {
		if source.renames != nil {
			cat.Renames = *source.renames
		}
		s, err := Load(source.FS, source.Name, source.Fixtures, cat)
		if err != nil {
			problems, _ := errors.AsType[Errors](err)
			errs = append(errs, problems...)
			continue
		}
		if source.deprecation != (Deprecation{}) {
			s.Deprecations = append(s.Deprecations, source.deprecation)
		}
		all = append(all, s)
	}
	return all, errs.OrNil()
}

// LoadTree reads the scenario in the file root, or all scenarios below the directory root.
func LoadTree(fsys fs.FS, root string, fixtures fs.FS, cat Catalog) ([]*Scenario, error) {
	sources, err := find(fsys, root, func(string) fs.FS { return fixtures })
	if err != nil {
		return nil, err
	}
	return LoadAll(sources, cat)
}

// A loader gathers what one scenario consists of, over all its files.
type loader struct {
	*syntax.Scope
	fixtures    fs.FS
	loaded      map[string]bool         // fixtures
	checks      map[string]*check.Check // by name
	redIsBroken bool                    // so that it is not known which variants are red
}

// A document is the file of a scenario.
type document struct {
	*syntax.Reader
	load *loader
	name string // of the file, without folder and ending
}

// longest is how long a run may take in virtual time. A run of a month takes
// seconds; what needs more is a mistake in the unit.
const longest = 30 * 24 * time.Hour

// scenario is the whole file.
func (d *document) scenario(s *Scenario) syntax.Mapping {
	control := Pos{}
	until := d.Duration("until", "the length of the run, in virtual time; nothing in the file may lie beyond it", &s.Until, 1).Explained(
		"Without it, the run is a minute longer than all durations of the file together.", "until: 15m")
	fields := append(d.Header(APIVersion, KindScenario),
		d.metadata(&s.Metadata, &control).Needed(),
		d.Description("the story in a sentence or two", &s.Description).Explained("", "description: A pod is bound before its controller has seen it."),
		d.given(&s.Given),
		d.controllers(&s.Controllers),
		d.timeline(&s.Timeline),
		d.informerClock(&s.Informers),
		d.schedule(&s.Schedule),
		syntax.Optional(&s.Seed, d.seed),
		d.Duration("grace", "the run is judged as those of a search, with so much time", &s.Grace, 1).Explained(
			`What must happen eventually has that long after everything was healed (the last event, the last fault), however early it would be due, and the run lasts as much longer. An eventually whose cause never comes holds, and checks of the written order are left out. That a variant does not come to all faults or events is no failure. The files that vmreplay explore writes have it.`,
			"grace: 1m"),
		until.Then(func(n *yaml.Node) {
			if d.Until = s.Until; s.Until > longest {
				d.Errorf(d.Pos(n), "until: a run takes at most %s, found %s", syntax.ShortDuration(longest), n.Value)
			}
		}),
		d.expect(&s.Expect),
		d.verdicts(&s.Verdicts),
	)
	return syntax.Mapping{What: "the scenario", Fields: fields, Rules: []syntax.Rule{syntax.Also(func(f *syntax.Found) {
		if _, ok := f.At("until"); !ok {
			s.Until = min(d.Lasts+time.Minute, longest)
		}
		if _, ok := f.At("controllers"); !ok {
			d.Variants = []string{Alone}
		}
		d.Later(func() { d.controlIsRight(s, control) })
	})}}
}

// seed is the seed that a scenario fixes.
func (d *document) seed(to *uint64) syntax.Field {
	seed := int(*to)
	return d.Int("seed", "decides all that is random, generated names among it; without it, the run's --seed does", &seed, 0).Then(func(*yaml.Node) {
		*to = uint64(seed)
	}).Explained("", "seed: 7")
}

// metadata tells also where control stands.
func (d *document) metadata(md *Metadata, control *Pos) syntax.Field {
	return d.Mapping("metadata", "what the scenario is called", syntax.Mapping{What: "metadata", At: control, Fields: syntax.Fields{
		d.Name("name", "the name of the file, without its ending", &md.Name, func(name syntax.Name) {
			if name.Text != "" && name.Text != d.name {
				d.Errorf(name.Pos, "the scenario's name is its file's name: expected %q, found %q", d.name, name.Text)
			}
		}).Needed(),
		d.Texts("labels", "free words, to choose scenarios by", "label", &md.Labels),
		d.Bool("control", "the scenario shows what stays whole: verdicts that expect a variant to fail are refused, and a gate closes if a set of patches does", &md.Control).Then(func(n *yaml.Node) { *control = d.Pos(n) }),
	}}).Explained("", "metadata:\n  name: pod-bound-late\n  labels: [informer-lag]")
}

func (d *document) controlIsRight(s *Scenario, at Pos) {
	if s.Metadata.Control && len(s.Verdicts.Red) > 0 {
		d.Errorf(at, "a control is red for no variant, but the verdicts expect %s red", s.Verdicts.Red[0].Variant)
	}
}
