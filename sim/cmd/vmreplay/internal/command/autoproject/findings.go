package autoproject

import (
	"cmp"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// FindingsFolder returns the folder in which --save keeps the findings of written scenarios, so that vmreplay run replays them.
// It is the project's folder of findings, or else the folder of scenarios that needs no project file.
func FindingsFolder() (string, error) {
	p, err := scenariofiles.Project(".")
	if err != nil {
		return "", err
	}
	if p.Findings != "" {
		return p.Findings, nil
	}
	return ScenariosFolder(""), nil
}

// AddUnlistedFindings returns the findings that try --save has kept in a repository whose project file names no folder for
// them. Unless the user has described the operator, it makes t start the operator as that search did.
func AddUnlistedFindings(p *project.File, t *scenariofiles.Trees) (files []string) {
	dir := Repository()
	if dir == "" || p.Findings != "" {
		return nil
	}
	files = workspace.SavedFindings(p, dir)
	isDescribed := len(p.Trees) > 0 || t.Dir+t.File+t.Binding != ""
	if trees := workspace.TreesBeside(workspace.UsualFindings(dir)); len(files) > 0 && !isDescribed && userfile.Exists(trees) {
		t.File = trees
	}
	return files
}

// ScenariosFolder returns the usual folder for the scenarios of the operator in dir, or of the one around the working directory
// if dir is "".
func ScenariosFolder(dir string) string {
	return userfile.Relative(filepath.Join(cmp.Or(dir, Repository(), "."), scenariofiles.DefaultScenarios))
}
