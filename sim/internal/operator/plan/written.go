package plan

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// DefaultScenarios is the folder of scenarios in a repository whose project file lists none.
const DefaultScenarios = "vmreplay/scenarios"

// ScenarioFolder returns the folder for a new scenario of the repository in dir. The folder may not exist.
func ScenarioFolder(p *project.File, dir string) string {
	for _, path := range p.Scenarios {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			return path
		}
	}
	return workdir.Relative(filepath.Join(dir, DefaultScenarios))
}

// ScenariosOf returns the files and folders with the scenarios of the repository in dir. In a folder that the project
// file does not list, only the user's own files count, because those of try --keep need their own flags.
func ScenariosOf(p *project.File, dir string) []string {
	all, folder := slices.Clone(p.Scenarios), ScenarioFolder(p, dir)
	if _, err := os.Stat(folder); err != nil || slices.Contains(all, folder) {
		return all
	}
	sources, _ := packs.Simulator().Sources(folder) // the folder may be empty
	for _, s := range sources {
		if was, _ := generated.OriginOf(s.Path()); was != generated.Generated {
			all = append(all, s.Path())
		}
	}
	return all
}

// Documents returns the root node of each file in paths. It skips what cannot be parsed, which loading reports.
func Documents(paths []string) map[string]*yaml.Node {
	all := map[string]*yaml.Node{}
	for _, path := range paths {
		sources, _ := packs.Simulator().Sources(path)
		for _, s := range sources {
			if r := syntax.NewScope(story.Catalog{}).Open(story.OnDisk(filepath.Dir(s.Path())), filepath.Base(s.Path())); r != nil {
				all[s.Path()] = r.Root
			}
		}
	}
	return all
}

// OperatorKinds returns the sorted kinds whose setups the scenarios in paths need: those in given.operator, and those
// whose samples they refer to. needed reports that some scenario has given.operator.
func OperatorKinds(paths []string) (kinds []string, needed bool) {
	items := func(n *yaml.Node) []*yaml.Node { return cmp.Or(n, &yaml.Node{}).Content }
	for _, root := range Documents(paths) {
		given := yamledit.Field(root, "given")
		operator := yamledit.Field(given, "operator")
		if operator == nil {
			continue
		}
		yamledit.Expand(root)
		needed, kinds = true, append(kinds, operator.Value)
		for _, kind := range items(operator) {
			kinds = append(kinds, kind.Value)
		}
		for _, object := range items(yamledit.Field(given, "objects")) {
			kinds = append(kinds, yamledit.Text(object, "sample"))
		}
		for _, event := range items(yamledit.Field(root, "timeline")) {
			kinds = append(kinds, yamledit.Text(yamledit.Field(event, "apply"), "sample"))
		}
	}
	slices.Sort(kinds)
	return slices.DeleteFunc(slices.Compact(kinds), func(kind string) bool { return kind == "" || strings.ContainsAny(kind, "./") }), needed
}
