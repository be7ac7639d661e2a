package packages

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// ProjectSettings are what vmreplay.yaml says about suites.
type ProjectSettings struct {
	// RealEnvtest holds the absolute patterns of the packages that stay out of the simulation.
	RealEnvtest []string
	// Simulate holds those of the packages that are simulated although they use no envtest.
	Simulate   []string
	Kubernetes kubeversion.VersionChoice
}

// ReadSettings reads the vmreplay.yaml that applies to a folder. kubernetesFlag, if set, overrides the file's version.
func ReadSettings(dir, kubernetesFlag string) (s ProjectSettings, _ error) {
	file, err := project.Find(dir, packs.Simulator().Catalog())
	if err != nil {
		return s, err
	}
	for _, pattern := range file.RealEnvtest {
		s.RealEnvtest = append(s.RealEnvtest, userfile.Absolute(pattern))
	}
	for _, pattern := range file.Simulate {
		s.Simulate = append(s.Simulate, userfile.Absolute(pattern))
	}
	s.Kubernetes, err = kubeversion.Explicit(kubernetesFlag, file.Kubernetes)
	return s, err
}
