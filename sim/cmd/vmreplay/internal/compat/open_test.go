package compat

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/shard"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/shardmerge"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// An example is a folder of fixtures/examples, and the place that it has among the files of an archive.
type example struct{ name, place string }

// examplesOf lists the source code that the files of an archive name, if the archive lacks it.
var examplesOf = map[string][]example{
	"1c90397/init":       {{"operator", "."}},
	"9a7be061/cache":     {{"operator", "widgets"}},
	"9a7be061/init":      {{"operator", "."}},
	"9a7be061/try":       {{"operator", "."}},
	"9ef5899c/change":    {{"operator", "."}},
	"c0e0abd2/functions": {{"store", "."}},
	"c0e0abd2/guesses":   {{"operator", "widgets"}},
}

// fewestFiles is how many files of each format the archives hold at least. A format that is no longer recognized must not pass.
var fewestFiles = map[string]int{
	"Scenario": 68, "Fixture": 34, "Project": 16, "Baseline": 7, "Guesses": 3, "SuiteFinding": 23,
	"report": 19, "shard of tests": 4, "shard of try": 3, "fakes": 1,
}

// Every stored file of every release opens. The tests of sim/internal/packs load the scenarios of release 464d807. Only a search can
// open a journal or a bundle, so TestStoredFilesReplay has those.
func TestStoredFilesOpen(t *testing.T) {
	examples := filepath.Join(checkout, "fixtures/examples")
	simulator, err := packs.Simulator().ByDefault(filepath.Join(examples, "operator/config/crd"), filepath.Join(examples, "store/config/crd"))
	if err != nil {
		t.Fatal(err)
	}
	o := &opener{simulator: simulator, opened: map[string]int{}}
	archives, _ := fs.Glob(os.DirFS(releases), "*/*.txtar") // the pattern is valid
	for _, archive := range archives {
		name := strings.TrimSuffix(archive, ".txtar")
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			err := unpack(name, dir)
			for _, e := range examplesOf[name] {
				err = errors.Join(err, os.CopyFS(filepath.Join(dir, e.place), os.DirFS(filepath.Join(examples, e.name))))
			}
			if name == "7d0576cb/answers" { // its files belong into a project that init has set up
				testfiles.Write(t, filepath.Join(dir, "vmreplay/fixtures/installation.yaml"), "{apiVersion: vmreplay/v1alpha1, kind: Fixture}")
				err = errors.Join(err, os.MkdirAll(filepath.Join(dir, "vmreplay/scenarios"), 0o755), restoreScenario(dir))
			}
			if err := errors.Join(err, o.openAll(dir)); err != nil {
				t.Error(err)
			}
		})
	}
	for format, fewest := range fewestFiles {
		if o.opened[format] < fewest {
			t.Errorf("%s: expected at least %d files, found %d", format, fewest, o.opened[format])
		}
	}
}

// An opener reads files as the commands do, and counts them by format.
type opener struct {
	simulator *run.Simulator
	opened    map[string]int
}

func (o *opener) openAll(dir string) error {
	var problems []error
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if format := formatOf(path, text); format != "" {
			o.opened[format]++
			if err := o.open(format, path, text); err != nil {
				problems = append(problems, fmt.Errorf("%s: %w", strings.TrimPrefix(path, dir), err))
			}
		}
		return err
	})
	return errors.Join(append(problems, err)...)
}

// formatOf returns "" for source code, manifests, and the output of a command that no command reads.
func formatOf(path string, text []byte) string {
	switch {
	case strings.HasSuffix(path, ".tests.json"):
		return "shard of tests"
	case filepath.Ext(path) == ".base64":
		return "shard of try"
	case filepath.Ext(path) == ".json" && strings.HasPrefix(string(text), `[{"scenario":`):
		return "report"
	case filepath.Base(path) == "vmreplay_fakes.go":
		return "fakes"
	}
	var header struct {
		APIVersion string `yaml:"apiVersion"`
		Kind       string
	}
	if yaml.Unmarshal(text, &header) == nil && strings.HasPrefix(header.APIVersion, "vmreplay/") {
		return header.Kind
	}
	return ""
}

func (o *opener) open(format, path string, text []byte) (err error) {
	switch format {
	case scenario.KindScenario:
		_, err = o.simulator.Load(path)
	case scenario.KindFixture:
		err = o.openFixture(path)
	case project.Kind:
		_, err = project.Load(path, o.simulator.Catalog())
	case "Baseline":
		_, err = finding.ReadBaseline(path)
	case "Guesses":
		err = setup.CheckGuesses(text)
	case "SuiteFinding":
		err = openRace(path)
	case "report":
		_, err = finding.ReadReports(text)
	case "shard of tests":
		_, err = shardmerge.Merge(siblingsOf(path))
	case "shard of try":
		err = openShardsOfTry(siblingsOf(path))
	case "fakes":
		_, err = fakes.Parse(path, text)
	default:
		err = fmt.Errorf("expected a known kind, found %s: add it to this test", format)
	}
	return err
}

// restoreScenario gives the scenario of 7d0576cb/answers its own name again.
func restoreScenario(dir string) error {
	return os.Rename(filepath.Join(dir, "scenario.txt"), filepath.Join(dir, "vmreplay/scenarios/widget-created.yaml"))
}

// openFixture loads a scenario that has only the fixture.
func (o *opener) openFixture(path string) error {
	at := strings.LastIndex(path, "/fixtures/")
	name := strings.TrimSuffix(path[at+len("/fixtures/"):], ".yaml")
	scenario := filepath.Join(path[:at], "only-fixture.yaml")
	text := "{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: only-fixture}, given: {fixtures: [" + name + "]}, expect: [{name: a, never: 'false'}]}"
	if err := os.WriteFile(scenario, []byte(text), 0o644); err != nil {
		return err
	}
	_, err := o.simulator.Load(scenario)
	return errors.Join(err, os.Remove(scenario))
}

func openRace(path string) error {
	race, err := racefile.Find(path)
	if err == nil && (race == nil || race.Race.ID+".yaml" != filepath.Base(path)) {
		return errors.New("expected a finding with the ID in the name of its file")
	}
	return err
}

func openShardsOfTry(encoded []string) error {
	var paths []string
	for _, path := range encoded {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		content, err := base64.StdEncoding.DecodeString(string(text))
		if err := errors.Join(err, os.WriteFile(path+".shard", content, 0o644)); err != nil {
			return err
		}
		paths = append(paths, path+".shard")
	}
	set, err := shard.OpenSet(paths)
	if err == nil {
		set.Close()
	}
	return err
}

// siblingsOf returns the files in the folder of path that have its extension.
func siblingsOf(path string) []string {
	paths, _ := filepath.Glob(filepath.Join(filepath.Dir(path), "*"+filepath.Ext(path))) // the pattern is valid
	return paths
}

// A stored scenario may use any keyword that a release has had.
func TestReleasedKeywordsAreKnown(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(releases, "keywords.txt"))
	keywords := strings.Fields(string(text))
	if !slices.Contains(keywords, "timeline") {
		t.Fatalf("expected a list of keywords, found %d words and the error %v", len(keywords), err)
	}
	topics := command.Topics(packs.Simulator())
	for _, keyword := range keywords {
		if _, err := command.ExplainKeyword(keyword, topics); err != nil {
			t.Error(err)
		}
	}
}
