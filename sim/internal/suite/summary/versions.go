package summary

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
)

// packagesByVersion holds the packages that have run on each version of Kubernetes.
type packagesByVersion map[finding.ServerVersion][]string

func (all packagesByVersion) add(pkg string, versions []finding.ServerVersion) {
	for _, version := range versions {
		if !slices.Contains(all[version], pkg) {
			all[version] = append(all[version], pkg)
		}
	}
}

// describe returns one line for each version. It names the packages only if there are several versions.
func (all packagesByVersion) describe() (lines []string) {
	for version := range all {
		line := version.Text
		if len(all) > 1 {
			line += " for " + strings.Join(all[version], ", ")
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return lines
}

func (s *PlainSummary) describeKubernetes() []string {
	all := packagesByVersion{}
	for _, r := range s.Records.Runs {
		if !r.NoCluster {
			all.add(r.Package, findings.ServerVersions(r.AllKubernetes()))
		}
	}
	return all.describe()
}

func (out *SearchText) describeKubernetes() []string {
	all := packagesByVersion{}
	for _, r := range out.Reports {
		all.add(r.Path, r.Suite.Kubernetes)
	}
	return all.describe()
}
