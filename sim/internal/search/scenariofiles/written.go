package scenariofiles

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// DefaultScenarios is the folder whose scenarios count even if no project file lists it.
const DefaultScenarios = "vmreplay/scenarios"

// ScenarioFolder returns the folder for a new scenario of the repository in dir. The folder may not exist.
func ScenarioFolder(p *project.File, dir string) string {
	for _, path := range p.Scenarios {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			return path
		}
	}
	return userfile.Relative(filepath.Join(dir, DefaultScenarios))
}

// ScenariosOf returns the files and folders with the scenarios of the repository in dir. In a folder that the project
// file does not list, only the user's own files count, because those of try --keep need their own flags.
func ScenariosOf(p *project.File, dir string) []string {
	all, folder := slices.Clone(p.Scenarios), userfile.Relative(filepath.Join(dir, DefaultScenarios))
	if _, err := os.Lstat(folder); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return all
	}
	listed := filesIn(all)
	if listed[canonical(folder)] {
		return all
	}
	sources, err := packs.Simulator().Sources(folder)
	problems, _ := errors.AsType[scenario.Errors](err)
	_, unreadable := os.ReadDir(folder)
	for _, problem := range problems { // the only problem of a readable folder itself is that it is empty
		if at := canonical(problem.Pos.File); unreadable != nil || at != canonical(folder) && !listed[at] {
			return append(all, folder) // loading reports the problem
		}
	}
	for _, s := range sources {
		if was, _ := generated.AuthorOf(s.Path()); was != generated.Generated && !listed[canonical(s.Path())] {
			all = append(all, s.Path())
		}
	}
	return all
}

// Includes reports whether a scenario file is among those of paths.
func Includes(paths []string, file string) bool { return filesIn(paths)[canonical(file)] }

// filesIn returns the canonical names of paths and of the scenario files in them.
func filesIn(paths []string) map[string]bool {
	all := map[string]bool{}
	for _, path := range paths {
		all[canonical(path)] = true
		sources, _ := packs.Simulator().Sources(path) // loading reports every error
		for _, s := range sources {
			all[canonical(s.Path())] = true
		}
	}
	return all
}

func canonical(path string) string { return userfile.RealPath(userfile.Absolute(path)) }

// Documents returns the root node of each file in paths. It skips what cannot be parsed, which loading reports.
func Documents(paths []string) map[string]*yaml.Node {
	all := map[string]*yaml.Node{}
	for _, path := range paths {
		sources, _ := packs.Simulator().Sources(path)
		for _, s := range sources {
			if r := syntax.NewScope(scenario.Catalog{}).Open(scenario.OnDisk(filepath.Dir(s.Path())), filepath.Base(s.Path())); r != nil {
				all[s.Path()] = r.Root
			}
		}
	}
	return all
}

// OperatorKinds returns the sorted kinds whose setups the scenarios in paths need: those in given.operator, and those
// whose samples they refer to. needed reports that some scenario has given.operator.
func OperatorKinds(paths []string) (kinds []string, needed bool) {
	for _, root := range Documents(paths) {
		given := yamledit.Field(root, "given")
		operator := yamledit.Field(given, "operator")
		if operator == nil {
			continue
		}
		yamledit.Expand(root)
		needed, kinds = true, append(kinds, operator.Value)
		for _, kind := range operator.Content {
			kinds = append(kinds, kind.Value)
		}
		for _, object := range yamledit.Items(given, "objects") {
			kinds = append(kinds, yamledit.Text(object, "sample"))
		}
		for _, event := range yamledit.Items(root, "timeline") {
			kinds = append(kinds, yamledit.Text(yamledit.Field(event, "apply"), "sample"))
		}
	}
	slices.Sort(kinds)
	return slices.DeleteFunc(slices.Compact(kinds), func(kind string) bool { return kind == "" || strings.ContainsAny(kind, "./") }), needed
}
