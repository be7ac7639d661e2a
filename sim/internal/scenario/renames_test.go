package scenario_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/migrate"
)

// releasedKeywords uses every keyword that has been renamed. Each is written as OLD|NEW.
const releasedKeywords = `given:
  standIns|fakes: [scheduler]
  later|laterKinds: [{apiVersion: shop.example/v1, kind: Shop, cluster|clusterScoped: true}]
  leaks|allowedLeaks: [flush]
  systems: [{host: cloud, records: [{path: /a, name: a, late|readDelay: 1s}]}]
informerClock|informerDelays: [{process: ctl, kind: Pod, lag: 1s}]
expect:
  - {name: fine, never: 'false', written|skipInSearch: true}
  - {name: a, deletionsEnd|deletionsComplete: 1s}
  - {name: b, complaintsEnd|noStaleNotFound: 2s}
  - {name: c, loopsEnd|noWriteLoop: 3s}
  - {name: d, flappingEnds|noFlapping: 4s}
  - {name: e, growthEnds|noGrowth: 5s}
  - {name: f, ends|finalState: [{apiVersion: v1, kind: Node, metadata: {name: a}}]}
  - {name: g, keepsMaking|keepsCreating: Pod, by: ctl, every: 6s}
  - {name: h, refused|maxRejections: 7}
  - {name: i, recreated|maxRecreations: 8}
`

var oldAndNew = regexp.MustCompile(`(\w+)\|(\w+)`)

func TestFormerKeywordsMeanTheSame(t *testing.T) {
	var loaded []*scenario.Scenario
	for _, spelling := range []string{"$1", "$2"} {
		text := with(base, oldAndNew.ReplaceAllString(releasedKeywords, spelling))
		if err := matches(t, text); err != nil {
			t.Errorf("the JSON schema rejects the file: %v\n%s", err, text)
		}
		var later []syntax.Later
		cat := catalog()
		cat.Expecting = func(k syntax.Later) (scenario.Catalog, error) {
			later = append(later, k)
			return catalog(), nil
		}
		s, err := scenario.Load(files(map[string]string{"story.yaml": text}), "story.yaml", nil, cat)
		if err != nil {
			t.Fatal(err)
		}
		if len(later) != 1 || !later[0].Cluster {
			t.Errorf("got the later kinds %v, want one that is cluster-scoped", later)
		}
		loaded = append(loaded, s)
	}
	if diff := cmp.Diff(loaded[0], loaded[1], cmpopts.IgnoreTypes(scenario.Pos{})); diff != "" {
		t.Errorf("(-old +new):\n%s", diff)
	}
}

func TestKeywordAndAliasTogether(t *testing.T) {
	testBad(t, []bad{{
		name: "both", text: "given:\n  fakes: [scheduler]\n  standIns: [kubelet]",
		want: `story.yaml:3:3: field "standIns" is already set on line 2 under its other name: keep "fakes" only`,
	}})
}

// loadOld loads a scenario with a catalog in which two groups have the kind Box.
func loadOld(text string, fixtures fstest.MapFS, more ...scenario.Kind) (*scenario.Scenario, error) {
	second := kind("post.example", "v1", "Box", true)
	second.Name = "Box.post.example"
	cat := catalog()
	cat.Kinds = slices.Concat(cat.Kinds, []scenario.Kind{kind("toys.example", "v1", "Box", true), second}, more)
	cat.Renames = migrate.Renames{
		Controllers: map[string]string{"plaything": "toy"},
		Kinds:       map[string]string{"Box": "Box", "Parcel": "Box.post.example"},
		Folders:     map[string]string{"old": "base"},
		Defaults:    []migrate.Default{{Kind: "Widget", Field: "spec.size", Value: "small"}},
	}
	return scenario.Load(files(map[string]string{"story.yaml": with(base, text)}), "story.yaml", fixtures, cat)
}

const widgets = `  objects:
    - {apiVersion: toys.example/v1, kind: Widget, metadata: {namespace: a, name: a}}
    - {apiVersion: toys.example/v1, kind: Widget, metadata: {namespace: a, name: b}, spec: {size: large}}
`

func TestNamesOfAnEarlierRelease(t *testing.T) {
	s, err := loadOld(`controllers: [{name: ctl, type: plaything}]
timeline:
  - {at: 1s, delete: {kind: Parcel, name: a/a}}
  - {at: 2s, delete: {kind: Box, name: a/a}}
  - {at: 3s, delete: {kind: Parcel, name: a/b}}
given:
  fixtures: [old/two-nodes]
`+widgets, fixtureFiles())
	if err != nil {
		t.Fatal(err)
	}
	got := []any{
		s.Type(), s.Timeline[0].Do.(*event.Delete).Kind, s.Timeline[1].Do.(*event.Delete).Kind,
		s.Given.Fixtures[0], s.Given.Objects[2].Content["spec"], s.Given.Objects[3].Content["spec"],
	}
	want := []any{"toy", "Box.post.example", "Box", "base/two-nodes", map[string]any{"size": "small"}, map[string]any{"size": "large"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	const note = `note: these deprecated names still work; see docs/upgrading.md:
  controller type "plaything" is now "toy"
  directory "old" is now "base"
  kind "Parcel" is now "Box.post.example"
  kind "Box" is now "Box.toys.example"
  a Widget now needs spec.size (a default was added)
`
	if diff := cmp.Diff(note, migrate.DeprecationNote(slices.Concat(s.Deprecations, s.Deprecations))); diff != "" {
		t.Errorf("note (-want +got):\n%s", diff)
	}
}

func TestCurrentScenariosAreLeftAlone(t *testing.T) {
	own := files(map[string]string{"old/two-nodes.yaml": fixture(""), "base/two-nodes.yaml": "broken"})
	s, err := loadOld("given:\n  fixtures: [old/two-nodes]\n"+widgets, own)
	if err != nil {
		t.Fatal(err)
	}
	if spec := s.Given.Objects[0].Content["spec"]; spec != nil || len(s.Deprecations) > 0 {
		t.Errorf("got the spec %v and the deprecations %v, want neither", spec, s.Deprecations)
	}
}

func TestKindOfTheUserKeepsAnOldNameAmbiguous(t *testing.T) {
	third := kind("mine.example", "v1", "Box", true)
	third.Name = "Box.mine.example"
	_, err := loadOld("timeline: [{at: 1s, delete: {kind: Box, name: a/a}}]", nil, third)
	if err == nil || !strings.Contains(err.Error(), "Box.mine.example") {
		t.Errorf("got %v, want an error that lists the kinds", err)
	}
}
