package gotest

import (
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
)

// projectSettings are what vmreplay.yaml says about suites.
type projectSettings struct {
	// realEnvtest holds the absolute patterns of the packages that stay out of the simulation.
	realEnvtest []string
	kubernetes  kubeversion.VersionChoice
}

// readSettings reads the vmreplay.yaml that applies to a folder. kubernetesFlag, if set, overrides the file's version.
func readSettings(dir, kubernetesFlag string) (s projectSettings, _ error) {
	file, err := project.Find(dir, packs.Simulator().Catalog())
	if err != nil {
		return s, err
	}
	for _, pattern := range file.RealEnvtest {
		folder, err := filepath.Abs(pattern)
		if err != nil {
			return s, err
		}
		s.realEnvtest = append(s.realEnvtest, folder)
	}
	s.kubernetes, err = kubeversion.Explicit(kubernetesFlag, file.Kubernetes)
	return s, err
}
