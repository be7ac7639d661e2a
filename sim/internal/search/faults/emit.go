package faults

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// Write saves the scenario of a finding in dir and sets f.File. It then loads and runs the file
// to verify that it fails exactly as the search's run did. source is the file of the scenario that
// was searched.
func (s *Search) Write(f *finding.Finding, source scenario.Source, dir string) error {
	path := filepath.Join(dir, s.report.SavedName(f)+".yaml")
	text, err := s.render(f, source, path, !isInCache(dir))
	if err != nil {
		return err
	}
	if err := wholefile.Folder(dir); err != nil {
		return err
	}
	if err := wholefile.Replace(path, text); err != nil {
		return err
	}
	f.File = path
	return s.Verify(f)
}

// Render returns the text that Write would save at path, with given.operator spelled out.
func (s *Search) Render(f *finding.Finding, source scenario.Source, path string) ([]byte, error) {
	return s.render(f, source, path, false)
}

func (s *Search) render(f *finding.Finding, source scenario.Source, path string, keepOperator bool) ([]byte, error) {
	text, err := fs.ReadFile(source.FS, source.Name)
	if err != nil {
		return nil, err
	}
	expanded := s.player.Scenario.Expanded
	keepOperator = keepOperator && !s.player.Scenario.HasRealNeighbour() // only the expanded text names the neighbour
	if expanded != nil && !keepOperator {
		text = expanded
	}
	doc, err := yamledit.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source.Path(), err)
	}
	root := doc.Root
	doc.Node.HeadComment, root.HeadComment = "", ""
	reduced := originOf(f).reduced
	events, crds := reduced.events, s.player.Scenario.Simulator().NamedCRDs()
	if expanded != nil && keepOperator {
		events, crds = dropOperatorEvents(root, s.player.Scenario.Scenario, events), slices.DeleteFunc(crds, isInCache)
	}
	for name, dropped := range map[string][]int{
		"timeline": events, "informerDelays": reduced.clocks,
		"expect": append(s.player.unsearched(), reduced.checks...),
	} {
		list := yamledit.Field(root, name)
		if yamledit.Remove(list, dropped); list != nil && len(list.Content) == 0 {
			yamledit.Delete(root, name)
		}
	}
	metadata := yamledit.Field(root, "metadata")
	yamledit.Set(metadata, "name", s.report.SavedName(f), "")
	yamledit.Delete(metadata, "control")
	if !sameEverywhere(s.player.Scenario.Given.Fixtures, source.Fixtures, s.o.Fixtures) {
		inline(yamledit.Field(root, "given"), s.player.Scenario.Given.Objects)
	}
	setFilePaths(root, s.player.Scenario.Scenario, filepath.Dir(path), crds)
	yamledit.Append(root, "schedule", f.Schedule, "until")
	yamledit.Set(root, "seed", s.report.Seed, "until")
	yamledit.Set(root, "grace", s.report.Bound, "until")
	yamledit.Set(root, "until", f.Until, "")
	if err := s.setVerdicts(root, f); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	body, err := doc.Bytes()
	replay := cmp.Or(s.player.test(path), fmt.Sprintf("vmreplay run %s --variant %s --verbose%s", shellword.Quote(path), s.report.Variant, s.report.Flags))
	return fmt.Appendf(nil, "%s%s\n# %s\n", s.header(f), body, replay), err
}

// regression reports whether a saved finding expects the searched variant to pass. It does if runs are abandoned,
// because only runs could tell the verdicts of the variants.
func (s *Search) regression() bool {
	return s.o.Regression || s.player.test(s.report.Path) != "" || s.aborted()
}

// setVerdicts records in the saved scenario which variants pass and which fail with the finding's
// faults. It records none if the end of the command prevents a build or a run.
func (s *Search) setVerdicts(root *yaml.Node, f *finding.Finding) error {
	if s.aborted() || s.regression() && len(s.player.variants()) <= 1 {
		yamledit.Delete(root, "verdicts")
		return nil
	}
	verdicts, err := s.verdicts(f)
	if err != nil && s.aborted() {
		yamledit.Delete(root, "verdicts")
		return nil
	}
	yamledit.Set(root, "verdicts", verdicts, "")
	return err
}

// setFilePaths makes the paths of the scenario's CRDs, KWOK stages and RBAC manifests relative to
// dir.
func setFilePaths(root *yaml.Node, sc *scenario.Scenario, dir string, crds []string) {
	name := func(field string, paths []string) {
		if len(paths) > 0 {
			yamledit.Set(given(root), field, seenFrom(dir, paths), "")
		}
	}
	name("crds", crds)
	name("stages", syntax.Texts(sc.Given.Stages))
	if rbac := yamledit.Field(yamledit.Field(root, "given"), "rbac"); yamledit.Field(rbac, "manifests") != nil {
		yamledit.Set(rbac, "manifests", seenFrom(dir, syntax.Texts(sc.Given.RBAC.Manifests)), "")
	}
}

func seenFrom(dir string, paths []string) (seen []string) {
	for _, path := range paths {
		seen = append(seen, run.SeenFrom(dir, path))
	}
	return seen
}

// given returns the scenario's given section, which it adds if needed.
func given(root *yaml.Node) *yaml.Node {
	if yamledit.Field(root, "given") == nil {
		yamledit.Set(root, "given", map[string]any{}, "controllers")
	}
	return yamledit.Field(root, "given")
}

// header returns the comment at the top of a saved finding.
func (s *Search) header(f *finding.Finding) string {
	r := s.report
	foundBy := cmp.Or(s.player.test(r.Path), r.SearchCommand(f))
	view := r.View(f)
	view.Replay, view.Notes, view.Known = "", nil, false
	text := "Found by\n  " + foundBy + "\n\n" + view.Text() + "\n"
	if s.regression() {
		text += "This scenario is a regression test: it fails until the bug is fixed."
	} else {
		text += "The verdicts expect this failure, so `vmreplay run` passes while the bug is there.\nOnce a variant is fixed, move it from verdicts.red to verdicts.green."
	}
	if tree := s.player.Tree; tree != nil && len(tree.Models) > 0 {
		text += "\nNo source tree replaces " + strings.Join(tree.Models, ", ") + ": those verdicts are the model's, not the real code's."
	}
	return yamledit.Comment(text)
}

// savedVerdicts is the verdicts section of a scenario file.
type savedVerdicts struct {
	Green []string            `yaml:"green,flow,omitempty"`
	Red   map[string][]string `yaml:"red,omitempty"`
}

// unsearched returns the indexes of the checks that a search skips.
func (p *Player) unsearched() []int {
	var out []int
	for i := range p.Scenario.Expect {
		if !p.Scenario.Expect[i].Searchable() {
			out = append(out, i)
		}
	}
	return out
}

// verdicts runs the finding's schedule with every variant. If a variant never reaches the decision
// point of a fault, similar schedules decide, as they will when the saved file runs.
func (s *Search) verdicts(f *finding.Finding) (*savedVerdicts, error) {
	v := &savedVerdicts{Red: map[string][]string{}}
	for _, variant := range s.player.variants() {
		if variant == s.report.Variant && s.regression() {
			v.Green = append(v.Green, variant)
			continue
		}
		runner, err := s.player.runnerOf(variant)
		if err != nil {
			return nil, err
		}
		judge := func(sc *run.LoadedScenario) *run.Result {
			return s.player.simulate(sc, variant, s.player.Subjects, runner, loop.Case{Seed: s.player.Seed, Confirm: true})
		}
		r := similar.Search(judge(savedScenario(s, f)), nil, judge).Run
		failed := slices.DeleteFunc(r.Failed(), cause.IsAboutScenario)
		switch {
		case r.Status != run.Judged:
			return nil, fmt.Errorf("with variant %s the run is %s: %s", variant, r.Status, r.Detail)
		case len(failed) > 0:
			v.Red[variant] = failed
		default:
			v.Green = append(v.Green, variant)
		}
	}
	return v, nil
}

// savedScenario returns the scenario of a finding with the name, the faults and the grace period that its file will have.
func savedScenario(s *Search, f *finding.Finding) *run.LoadedScenario {
	reduced := originOf(f).reduced.scenario
	schedule := slices.Clone(reduced.Schedule)
	for _, injected := range f.Schedule {
		schedule = append(schedule, scenario.Fault{Fault: injected})
	}
	saved := similar.WithSchedule(reduced, schedule, s.player.Bound)
	saved.Metadata.Name = s.report.SavedName(f)
	return saved
}

func (p *Player) variants() []string {
	if p.Tree != nil {
		return p.Tree.Sets
	}
	for _, s := range p.Subjects {
		if s.Type == p.Scenario.Type() {
			return s.Variants
		}
	}
	return p.Scenario.Variants()
}

// sameEverywhere reports whether the named fixtures, and those that they include, have the same
// content in the scenario's file system (in) as in the one that any scenario can load (everywhere).
func sameEverywhere(names []string, in, everywhere fs.FS) bool {
	if everywhere == nil {
		return len(names) == 0
	}
	seen := map[string]bool{}
	for len(names) > 0 {
		name := names[0]
		names = names[1:]
		if seen[name] {
			continue
		}
		seen[name] = true
		a, err := fs.ReadFile(in, name+".yaml")
		b, other := fs.ReadFile(everywhere, name+".yaml")
		if err != nil || other != nil || !bytes.Equal(a, b) {
			return false
		}
		var fixture struct{ Include []string }
		if err := yaml.Unmarshal(a, &fixture); err != nil {
			return false
		}
		names = append(slices.Clone(names), fixture.Include...)
	}
	return true
}

// inline writes the objects of the fixtures into the scenario.
func inline(given *yaml.Node, initial []scenario.Object) {
	var objects []map[string]any
	for _, o := range initial {
		objects = append(objects, o.Content)
	}
	yamledit.Delete(given, "fixtures")
	yamledit.Set(given, "objects", objects, "")
}

// Verify loads and runs f.File, and fails unless the run is identical to the search's. If runs are abandoned, Verify
// only loads the file.
func (s *Search) Verify(f *finding.Finding) error {
	written, err := s.player.Scenario.Simulator().Load(f.File)
	if err != nil {
		return fmt.Errorf("the saved scenario does not load: %w", err)
	}
	if s.aborted() { // the file is saved, and the user is waiting
		return nil
	}
	r := s.player.simulate(written[0], s.report.Variant, s.player.Subjects, s.player.runner, loop.Case{})
	if r.Status == run.Aborted {
		return nil
	}
	surprise := r.Surprise()
	if s.regression() {
		surprise = ""
		if !r.Red() {
			surprise = "every check passes"
		}
	}
	if hash := originOf(f).hash; r.Status != run.Judged || r.Trace.Hash != hash || surprise != "" {
		return fmt.Errorf("%s: the saved scenario does not reproduce the failure: hash %016x, expected %016x; %s",
			f.File, r.Trace.Hash, hash, surprise)
	}
	return nil
}
