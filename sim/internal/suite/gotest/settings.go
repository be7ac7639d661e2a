package gotest

import (
	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/project"
)

// projectSettings are what vmreplay.yaml says about suites.
type projectSettings struct {
	// realEnvtest holds the absolute patterns of the packages that stay out of the simulation.
	realEnvtest []string
	// simulate holds those of the packages that are simulated although they use no envtest.
	simulate   []string
	kubernetes kubeversion.VersionChoice
}

// readSettings reads the vmreplay.yaml that applies to a folder. kubernetesFlag, if set, overrides the file's version.
func readSettings(dir, kubernetesFlag string) (s projectSettings, _ error) {
	file, err := project.Find(dir, packs.Simulator().Catalog())
	if err != nil {
		return s, err
	}
	for _, pattern := range file.RealEnvtest {
		s.realEnvtest = append(s.realEnvtest, userfile.Absolute(pattern))
	}
	for _, pattern := range file.Simulate {
		s.simulate = append(s.simulate, userfile.Absolute(pattern))
	}
	s.kubernetes, err = kubeversion.Explicit(kubernetesFlag, file.Kubernetes)
	return s, err
}
