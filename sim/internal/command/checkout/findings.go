package checkout

import (
	"cmp"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/project"
)

// FindingsFolder returns the folder in which --save keeps the findings of written scenarios, so that vmreplay run replays them.
// It is the project's folder of findings, or else the folder of scenarios that needs no project file.
func FindingsFolder() (string, error) {
	p, err := scenario.Project(".")
	if err != nil {
		return "", err
	}
	if p.Findings != "" {
		return p.Findings, nil
	}
	return ScenariosFolder(""), nil
}

// UnlistedFindings returns the folder in which try --save has kept findings, if the project does not replay them. Otherwise
// it returns "".
func UnlistedFindings(p *project.File) string {
	dir := Repository()
	if dir == "" || p.Findings != "" {
		return ""
	}
	usual := &project.File{Findings: workspace.UsualFindings(dir)}
	if len(scenario.SavedFindings(usual)) == 0 {
		return ""
	}
	return usual.Findings
}

// ScenariosFolder returns the usual folder for the scenarios of the operator in dir, or of the one around the working directory
// if dir is "".
func ScenariosFolder(dir string) string {
	return userfile.Relative(filepath.Join(cmp.Or(dir, Repository(), "."), scenario.DefaultScenarios))
}
