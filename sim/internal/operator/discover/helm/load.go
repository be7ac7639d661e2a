package helm

import (
	"fmt"
	"io"
	"log"
	"path/filepath"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

// addDependencies adds the charts that a chart depends on if the repository has them. It returns a
// message for each enabled dependency that is missing.
func addDependencies(c *chart.Chart, dir, folder string, overrides common.Values) (missing []string) {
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
			on, err = common.Values(c.Values).PathValue(condition)
		}
		if err != nil || on != false {
			missing = append(missing, fmt.Sprintf("the chart %s, which the chart %s depends on: run `helm dependency build %s` in the repository to fetch it", d.Name, folder, folder))
		}
	}
	return missing
}

// capabilities returns the Kubernetes version and API versions of the simulated cluster.
func capabilities() *common.Capabilities {
	version, _ := common.ParseKubeVersion(apiserver.Version) // cannot fail: the version is a constant
	served := common.VersionSet{}
	for _, r := range apiserver.Builtin() {
		group := r.GVK().GroupVersion().String()
		served = append(served, group, group+"/"+r.Kind)
	}
	return &common.Capabilities{KubeVersion: *version, APIVersions: served, HelmVersion: common.DefaultCapabilities.HelmVersion}
}

// loadChart reads the chart in a folder.
func loadChart(folder string) (*chart.Chart, error) {
	defer silenceHelm()()
	return loader.LoadDir(folder)
}

// silenceHelm discards the standard log until restore is called. Helm logs each symbolic link that it follows, and each
// value that it cannot merge.
func silenceHelm() (restore func()) {
	before := log.Writer()
	log.SetOutput(io.Discard)
	return func() { log.SetOutput(before) }
}

// ChartName returns the name of the chart in a folder, or "" if it cannot be read.
func ChartName(folder string) string {
	c, err := loadChart(folder)
	if err != nil {
		return ""
	}
	return c.Name()
}
