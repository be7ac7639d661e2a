package search

import (
	"bytes"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Write writes the scenario of a finding into a folder, reads it back and plays
// it: the file fails exactly as the search's run did. source is the file of the
// story that was searched from. It fills in the finding's File.
func (s *Search) Write(f *Finding, source story.Source, dir string) error {
	text, err := fs.ReadFile(source.FS, source.Name)
	if err != nil {
		return err
	}
	if err := wholefile.Folder(dir); err != nil {
		return err
	}
	f.File = filepath.Join(dir, f.name(s.report)+".yaml")
	out, err := s.render(f, text, source.Fixtures)
	if err != nil {
		return fmt.Errorf("%s: %w", f.File, err)
	}
	if err := wholefile.Replace(f.File, out); err != nil {
		f.File = "" // a report must not name what is not there
		return err
	}
	return s.verify(f)
}

// notForFiles is what a check's name may have, and a file's should not.
var notForFiles = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// name is the name of the finding's scenario: the same wherever it is found.
func (f *Finding) name(r *Report) string {
	return fmt.Sprintf("%s-%s-%s-%s", r.Scenario, r.Variant, notForFiles.ReplaceAllString(f.Cause.Check, "-"), f.ID)
}

// render is the text of the finding's scenario.
func (s *Search) render(f *Finding, text []byte, fixed fs.FS) ([]byte, error) {
	var doc yaml.Node
	if err := yaml.Unmarshal(text, &doc); err != nil {
		return nil, err
	}
	root := content(doc.Content[0])
	doc.HeadComment, root.HeadComment = "", ""
	remove(field(root, "timeline"), f.reduced.events)
	remove(field(root, "informerClock"), f.reduced.clocks)
	remove(field(root, "expect"), append(s.player.unsearched(), f.reduced.checks...))
	for _, name := range []string{"timeline", "informerClock", "expect"} {
		if list := field(root, name); list != nil && len(list.Content) == 0 {
			drop(root, name)
		}
	}
	metadata := field(root, "metadata")
	set(metadata, "name", f.name(s.report), "")
	drop(metadata, "control")
	if !sameEverywhere(s.player.Story.Given.Fixtures, fixed, s.o.Fixtures) {
		s.inline(field(root, "given"))
	}
	s.files(root, filepath.Dir(f.File))
	add(root, "schedule", f.Schedule, "until")
	set(root, "seed", s.report.Seed, "until")
	set(root, "grace", s.report.Bound, "until")
	set(root, "until", f.Until, "")
	again := s.player.test(f.File)
	if again != "" {
		drop(root, "verdicts")
	} else {
		again = fmt.Sprintf("vmreplay run %s --variant %s --verbose%s", report.Quote(f.File), s.report.Variant, s.report.Flags)
		verdicts, err := s.verdicts(f)
		if err != nil {
			return nil, err
		}
		set(root, "verdicts", verdicts, "")
	}

	var out bytes.Buffer
	out.WriteString(f.head(s.report, s.player.test(s.report.Path)))
	if tree := s.player.Tree; tree != nil && len(tree.Models) > 0 {
		fmt.Fprintf(&out, "# No tree stands for %s: those verdicts are the model's, and say nothing of the real code.\n", strings.Join(tree.Models, ", "))
	}
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	if err := e.Encode(&doc); err != nil {
		return nil, err
	}
	fmt.Fprintf(&out, "\n# %s\n", again)
	return out.Bytes(), e.Close()
}

// files names those that the scenario has beside it, as they are found from a folder.
func (s *Search) files(root *yaml.Node, dir string) {
	name := func(field string, paths []string) {
		var seen []string
		for _, path := range paths {
			seen = append(seen, sim.SeenFrom(dir, path))
		}
		if len(seen) > 0 {
			set(given(root), field, seen, "")
		}
	}
	name("crds", s.player.Story.Simulator().NamedCRDs())
	name("stages", syntax.Texts(s.player.Story.Given.Stages))
}

// given is that part of a scenario, which may be new.
func given(root *yaml.Node) *yaml.Node {
	if field(root, "given") == nil {
		set(root, "given", map[string]any{}, "controllers")
	}
	return field(root, "given")
}

// head is the comment that tells the story of a finding. test is the command of the Go test
// that made it, if one did.
func (f *Finding) head(r *Report, test string) string {
	var b strings.Builder
	say := func(format string, args ...any) {
		for line := range strings.SplitSeq(fmt.Sprintf(format, args...), "\n") {
			b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
		}
	}
	if test != "" {
		say("An order of events in which %s fails. Found by", r.Scenario)
		say("  %s", test)
	} else {
		say("An order of events that breaks variant %s in %s. Found by", r.Variant, r.Scenario)
		say("  vmreplay explore %s --variant %s --seed %d --budget %d --depth %d%s", report.Quote(r.Path), r.Variant, r.Seed, r.Budget, r.Depth, r.Flags)
	}
	say("")
	if len(f.Story) == 0 {
		say("It is the order that the story has written down.")
	}
	for i, line := range f.Story {
		say("%d. %s.", i+1, line)
	}
	if f.Cause.Key != "" && f.Cause.Why != "" {
		say("")
		say("Then %s of queue %s of %s %s:\n  %s", f.Cause.Key, f.Cause.Queue, f.Cause.Process, becameOf[f.Cause.State], f.Cause.Why)
	}
	say("")
	for _, line := range f.Why {
		say("%s", line)
	}
	say("")
	say("%s: %s", f.Cause.Check, f.Message)
	say("")
	if test != "" {
		say("The test plays it from now on, and fails until the code is mended.")
		return b.String()
	}
	say("The verdicts are those of all variants on this very order, so that `vmreplay run` passes while %s fails", r.Variant)
	say("like this. It tells when that changes: move a variant to green once it is mended.")
	return b.String()
}

// becameOf says what became of a key in the middle of a sentence.
var becameOf = map[check.State]string{
	check.KeyDropped: "is dropped", check.KeyWaits: "waits", check.KeyQueued: "is queued",
	check.KeyInWork: "is in work", check.KeyLost: "is lost with its process",
}

// verdictsOf is the verdicts of a scenario as a file has them.
type verdictsOf struct {
	Green []string            `yaml:"green,flow,omitempty"`
	Red   map[string][]string `yaml:"red,omitempty"`
}

// unsearched are the indexes of the checks that are about the written order.
func (p *Player) unsearched() []int {
	var out []int
	for i := range p.Story.Expect {
		if !p.Story.Expect[i].Searchable() {
			out = append(out, i)
		}
	}
	return out
}

// verdicts plays the finding's schedule under every variant. Not every one comes to
// the decisions that it changes, and that is no fault of it.
func (s *Search) verdicts(f *Finding) (*verdictsOf, error) {
	v := &verdictsOf{Red: map[string][]string{}}
	for _, variant := range s.player.variants() {
		runner, err := s.player.runnerOf(variant)
		if err != nil {
			return nil, err
		}
		r := sim.Judge(s.player.t, f.reduced.story, variant, sim.Options{
			Seed: s.player.Seed, Schedule: f.Schedule, Bound: s.player.Bound, Subjects: s.player.Subjects, Runner: runner,
		})
		failed := slices.DeleteFunc(r.Failed(), isAboutTheStory)
		switch {
		case r.Status != sim.Judged:
			return nil, fmt.Errorf("under %s the run is %s: %s", variant, r.Status, r.Detail)
		case len(failed) > 0:
			v.Red[variant] = failed
		default:
			v.Green = append(v.Green, variant)
		}
	}
	return v, nil
}

func (p *Player) variants() []string {
	if p.Tree != nil {
		return p.Tree.Sets
	}
	for _, s := range p.Subjects {
		if s.Type == p.Story.Type() {
			return s.Variants
		}
	}
	return p.Story.Variants()
}

// sameEverywhere says whether the fixtures, and those that they include, are as
// scenarios find them wherever they lie.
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
func (s *Search) inline(given *yaml.Node) {
	var objects []map[string]any
	for _, o := range s.player.Story.Given.Objects {
		objects = append(objects, o.Content)
	}
	drop(given, "fixtures")
	set(given, "objects", objects, "")
}

// verify reads the written scenario and plays it.
func (s *Search) verify(f *Finding) error {
	written, err := s.player.Story.Simulator().Load(f.File)
	if err != nil {
		return fmt.Errorf("the scenario that was written is not right: %w", err)
	}
	r := sim.Run(s.player.t, written[0], s.report.Variant, sim.Options{Subjects: s.player.Subjects, Runner: s.player.runner})
	surprise := r.Surprise()
	if s.player.test(f.File) != "" { // it has no verdicts
		surprise = ""
	}
	if r.Status != sim.Judged || r.Trace.Hash != f.hash || surprise != "" {
		return fmt.Errorf("%s: the scenario that was written does not fail as the search's run did: hash %016x, expected %016x; %s",
			f.File, r.Trace.Hash, f.hash, surprise)
	}
	return nil
}
