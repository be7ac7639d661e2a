package gotest

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
)

// packagesByVersion holds the packages that have run on each version of Kubernetes.
type packagesByVersion map[kubeversion.VersionChoice][]string

func (all packagesByVersion) add(pkg string, versions []kubeversion.VersionChoice) {
	for _, version := range versions {
		if !slices.Contains(all[version], pkg) {
			all[version] = append(all[version], pkg)
		}
	}
}

// describe returns one line for each version. It names the packages only if there are several versions.
func (all packagesByVersion) describe() (lines []string) {
	for version := range all {
		line := version.String()
		if len(all) > 1 {
			line += " for " + strings.Join(all[version], ", ")
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return lines
}

func (s *summary) describeKubernetes() []string {
	all := packagesByVersion{}
	for _, r := range s.runs {
		all.add(r.Package, r.AllKubernetes())
	}
	return all.describe()
}

func (out *SearchOutcome) describeKubernetes() []string {
	all := packagesByVersion{}
	for _, r := range out.Reports {
		all.add(r.Path, r.Suite.Kubernetes)
	}
	return all.describe()
}
