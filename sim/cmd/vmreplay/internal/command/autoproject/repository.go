package autoproject

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// ownModule has operators only as fixtures, so its checkout is not an operator's repository.
const ownModule = "github.com/vmreplay/vmreplay"

// Repository returns the folder around the working directory in which to look for an operator, or "". A folder that has
// vmreplay's files takes precedence over a nested Go module.
func Repository() string {
	here := userfile.Absolute(".")
	has := func(dir string, patterns ...string) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			found, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
			return len(found) > 0
		})
	}
	module := source.ModuleOf(here)
	if module != "" && source.ModulePath(module) == ownModule {
		return ""
	}
	for dir := here; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if !has(dir, "go.mod", ".git") {
			continue
		}
		if has(dir, setup.GuessesFile, scenariofiles.DefaultScenarios) && !has(dir, "vmreplay/go.mod") || module == "" && has(dir, "*/go.mod", "*/*/go.mod") {
			return dir
		}
		if has(dir, ".git") {
			break
		}
	}
	return module
}

// Scenarios returns the files and folders with the project's scenarios.
func Scenarios(p *project.File) []string {
	if dir := Repository(); dir != "" {
		return scenariofiles.ScenariosOf(p, dir)
	}
	return p.Scenarios
}

// CoversProject reports whether the cases include every scenario of the project. If the project lists none, the scenarios
// beside those of the cases count.
func CoversProject(cases []scenariofiles.PlannedRun) bool {
	p, err := scenariofiles.Project(".")
	if err != nil {
		return false
	}
	paths := slices.Concat(Scenarios(p), scenariofiles.SavedFindings(p))
	if len(paths) == 0 {
		paths = filesBeside(cases)
	}
	for file, root := range scenariofiles.Documents(paths) {
		if yamledit.Text(root, "kind") == scenario.KindScenario && !slices.ContainsFunc(cases, func(c scenariofiles.PlannedRun) bool {
			return userfile.Absolute(c.Scenario.Pos.File) == userfile.Absolute(file)
		}) {
			return false
		}
	}
	return true
}

// filesBeside returns the YAML files in the folders of the cases' scenarios.
func filesBeside(cases []scenariofiles.PlannedRun) (files []string) {
	folders := map[string]bool{}
	for _, c := range cases {
		folders[filepath.Dir(c.Scenario.Pos.File)] = true
	}
	for dir := range folders {
		names, _ := fs.Glob(os.DirFS(dir), "*.yaml") // the pattern is valid
		for _, name := range names {
			files = append(files, filepath.Join(dir, name))
		}
	}
	return files
}

// Resolve replaces each name of one of the project's scenarios with the path of its file.
func Resolve(args []string) ([]string, error) {
	return ResolveAmong(args, func() ([]string, error) {
		p, err := scenariofiles.Project(".")
		if err != nil {
			return nil, err
		}
		return Scenarios(p), nil
	})
}

// ResolveAmong is Resolve for the files and folders that scenarios returns. It calls scenarios only if an argument may be a name.
func ResolveAmong(args []string, scenarios func() ([]string, error)) ([]string, error) {
	args = slices.Clone(args)
	for i, arg := range args {
		info, absent := os.Stat(arg)
		if absent == nil && !info.IsDir() || filepath.Base(arg) != arg {
			continue
		}
		own, err := scenarios()
		if err != nil {
			return nil, err
		}
		if len(own) == 0 {
			break
		}
		sources, _ := packs.Simulator().Sources(own...) // loading reports every error
		var found []string
		for _, s := range sources {
			if filepath.Base(s.Name) == strings.TrimSuffix(arg, ".yaml")+".yaml" {
				found = append(found, s.Path())
			}
		}
		switch {
		case absent == nil && slices.ContainsFunc(sources, func(s scenario.Source) bool { return filepath.IsLocal(run.SeenFrom(arg, s.Path())) }):
		case len(found) > 1:
			return nil, fmt.Errorf("%s: expected one scenario with this name, found %s: pass its path", arg, strings.Join(found, " and "))
		case len(found) == 1:
			args[i] = found[0]
		}
	}
	return args, nil
}
