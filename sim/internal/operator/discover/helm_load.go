package discover

import (
	"fmt"
	"io"
	"log"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/vmreplay/vmreplay/sim/apiserver"
)

// addDependencies adds the charts that a chart depends on if the repository has them. It returns a
// message for each enabled dependency that is missing.
func addDependencies(c *chart.Chart, dir, folder string, overrides chartutil.Values) (missing []string) {
	for _, d := range c.Metadata.Dependencies {
		if slices.ContainsFunc(c.Dependencies(), func(dependency *chart.Chart) bool { return dependency.Name() == d.Name }) {
			continue
		}
		if at, local := strings.CutPrefix(d.Repository, "file://"); local {
			if dependency, err := loadChart(filepath.Join(dir, folder, at)); err == nil {
				c.AddDependency(dependency)
				continue
			}
		}
		condition, _, _ := strings.Cut(d.Condition, ",")
		on, err := overrides.PathValue(condition)
		if err != nil {
			on, err = chartutil.Values(c.Values).PathValue(condition)
		}
		if err != nil || on != false {
			missing = append(missing, fmt.Sprintf("the chart %s, which the chart %s depends on: run `helm dependency build %s` in the repository to fetch it", d.Name, folder, folder))
		}
	}
	return missing
}

// capabilities returns the Kubernetes version and API versions of the simulated cluster.
func capabilities() *chartutil.Capabilities {
	version, _ := chartutil.ParseKubeVersion(apiserver.Version) // cannot fail: the version is a constant
	served := chartutil.VersionSet{}
	for _, r := range apiserver.Builtin() {
		group := r.GVK().GroupVersion().String()
		served = append(served, group, group+"/"+r.Kind)
	}
	return &chartutil.Capabilities{KubeVersion: *version, APIVersions: served, HelmVersion: chartutil.DefaultCapabilities.HelmVersion}
}

// loadChart reads the chart in a folder.
func loadChart(folder string) (*chart.Chart, error) {
	defer log.SetOutput(log.Writer())
	log.SetOutput(io.Discard) // Helm logs each symbolic link that it follows
	return loader.LoadDir(folder)
}
