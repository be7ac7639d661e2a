package scenario

import (
	"errors"
	"io/fs"
	"maps"
	"path"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// Load reads the scenario in one file of fsys. It reads fixtures from fixtures, where
// "base/two-nodes" is the file base/two-nodes.yaml, and checks names against cat. The error is an
// Errors with all problems in the file and its fixtures.
//
// Positions use the file names of fsys, unless it implements syntax.Named.
func Load(fsys fs.FS, file string, fixtures fs.FS, cat Catalog) (*Scenario, error) {
	if _, isNamed := fixtures.(syntax.Named); fixtures != nil && !isNamed {
		fixtures = folder{fixtures, "fixtures"} // the prefix distinguishes a fixture from a scenario with the same path
	}
	l := &loader{Scope: syntax.NewScope(cat), fixtures: fixtures, loaded: map[string]bool{}, checks: map[string]*check.Check{}}
	var s *Scenario
	if r := l.Open(fsys, file); r != nil && r.IsA(APIVersion, KindScenario) {
		s = &Scenario{Pos: r.Pos(r.Root)}
		d := &document{Reader: r, load: l, name: strings.TrimSuffix(path.Base(file), path.Ext(file))}
		s.Given.Settings = maps.Clone(cat.Usual)
		d.FrontEnds = s.Given.FrontEnds()
		isReadable := d.expand(s)
		if isReadable {
			isReadable = d.edit(fsys, s)
		}
		if isReadable {
			d.install()
			r.Read(r.Root, d.scenario(s))
		}
	}
	if err := l.Finish(syntax.Display(fsys, file)); err != nil {
		return nil, err
	}
	l.addDefaults(s)
	s.Deprecations = l.Old.Deprecations
	return s, nil
}

// LoadAll reads several scenarios. It returns those that it could read, in the given order, and an
// Errors for the others.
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
		if source.deprecation != (migrate.Deprecation{}) {
			s.Deprecations = append(s.Deprecations, source.deprecation)
		}
		all = append(all, s)
	}
	return all, errs.OrNil()
}

// A loader holds the state of loading one scenario and its fixtures.
type loader struct {
	*syntax.Scope
	fixtures    fs.FS
	loaded      map[string]bool         // the fixtures loaded so far
	checks      map[string]*check.Check // the scenario's checks, by name
	redIsBroken bool                    // verdicts.red is invalid, so the failing variants are unknown
}

// A document reads one scenario file.
type document struct {
	*syntax.Reader
	load         *loader
	name         string // the file name without directory and extension
	installation installation
}

// maxUntil limits the length of a run in virtual time. A month takes seconds to simulate, and
// anything longer probably has the wrong unit.
const maxUntil = 30 * 24 * time.Hour

// scenario returns the top-level mapping of the file.
func (d *document) scenario(s *Scenario) syntax.Mapping {
	control := Pos{}
	until := d.Duration("until", "the length of the run in virtual time; no instant in the file may be later", &s.Until, 1).Explained(
		"The default is the sum of all durations in the file plus one minute.", "until: 15m")
	fields := append(d.Header(APIVersion, KindScenario),
		d.metadata(&s.Metadata, &control).Needed(),
		d.Description("what the scenario tests, in a sentence or two", &s.Description).Explained("", "description: A pod is bound before its controller has seen it."),
		d.given(&s.Given),
		d.controllers(&s.Controllers),
		d.timeline(&s.Timeline),
		d.informerDelays(&s.Informers),
		d.schedule(&s.Schedule),
		syntax.Optional(&s.Seed, d.seed),
		d.Duration("grace", "evaluates the run as a search does, with this grace period", &s.Grace, 1).Explained(
			`Every deadline is extended to at least this long after the last event or fault, and the run is extended to match. An eventually check whose trigger never happens passes, and checks that apply only to the written schedule are skipped. A variant need not reach every fault or event. vmreplay explore sets grace in the files that it writes.`,
			"grace: 1m"),
		until.Then(func(n *yaml.Node) {
			if d.Until = s.Until; s.Until > maxUntil {
				d.Errorf(d.Pos(n), "until: expected at most %s, found %s", syntax.ShortDuration(maxUntil), n.Value)
			}
		}),
		d.expect(&s.Expect),
		d.verdicts(&s.Verdicts),
	)
	return syntax.Mapping{What: "the scenario", Fields: fields, Rules: []syntax.Rule{syntax.Also(func(f *syntax.Found) {
		if _, ok := f.At("until"); !ok {
			s.Until = min(d.Lasts+time.Minute, maxUntil)
		}
		if _, ok := f.At("controllers"); !ok {
			d.Variants = []string{Alone}
		}
		d.Later(func() { d.checkRestarts(s) })
		d.Later(func() { d.checkControl(s, control) })
	})}}
}

// seed returns the field that fixes the scenario's random seed.
func (d *document) seed(to *uint64) syntax.Field {
	seed := int(*to)
	return d.Int("seed", "the random seed, which also determines generated names; defaults to --seed", &seed, 0).Then(func(*yaml.Node) {
		*to = uint64(seed)
	}).Explained("", "seed: 7")
}

// metadata returns the metadata field. It stores in control the position of metadata.control, which
// declares that every variant should pass.
func (d *document) metadata(md *Metadata, control *Pos) syntax.Field {
	return d.Mapping("metadata", "the name and labels of the scenario", syntax.Mapping{What: "metadata", At: control, Fields: syntax.Fields{
		d.Name("name", "the file name without its extension", &md.Name, func(name syntax.Name) {
			if name.Text != "" && name.Text != d.name {
				d.Errorf(name.Pos, "metadata.name must match the file name: expected %q, found %q", d.name, name.Text)
			}
		}).Needed(),
		d.Texts("labels", "arbitrary labels for selecting scenarios with --label", "label", &md.Labels),
		d.Bool("control", "marks a control scenario, which every variant must pass: verdicts cannot expect a failure, and vmreplay gate fails if any set of patches does", &md.Control).Then(func(n *yaml.Node) { *control = d.Pos(n) }),
	}}).Explained("", "metadata:\n  name: pod-bound-late\n  labels: [informer-lag]")
}

func (d *document) checkControl(s *Scenario, at Pos) {
	if s.Metadata.Control && len(s.Verdicts.Red) > 0 {
		d.Errorf(at, "every variant must pass a control scenario, but the verdicts expect %s to fail", s.Verdicts.Red[0].Variant)
	}
}
