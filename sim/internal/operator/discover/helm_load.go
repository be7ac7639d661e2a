package discover

import (
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/util/links"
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

// releasePlaceholder matches the placeholders that a release script fills in.
var releasePlaceholder = regexp.MustCompile(`\{\{.*?\}\}|\$\{\w+\}`)

// loadChart reads a chart. Some projects generate Chart.yaml at release time and have only a
// Chart.template.yaml.
func loadChart(folder string) (*chart.Chart, error) {
	defer log.SetOutput(log.Writer())
	log.SetOutput(io.Discard) // Helm logs each symbolic link that it follows
	if _, err := os.Stat(filepath.Join(folder, "Chart.yaml")); err == nil {
		return loader.LoadDir(folder)
	}
	var files []*loader.BufferedFile
	err := links.WalkDir(folder, func(path string, entry os.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		name, err := filepath.Rel(folder, path)
		if err != nil {
			return err
		}
		text, err := os.ReadFile(path)
		if isChartFile(name) {
			name, text = "Chart.yaml", releasePlaceholder.ReplaceAll(text, []byte("0.0.0"))
		}
		files = append(files, &loader.BufferedFile{Name: filepath.ToSlash(name), Data: text})
		return err
	})
	if err != nil {
		return nil, err
	}
	return loader.LoadFiles(files)
}

// isChartFile reports whether a file name is Chart.yaml or a template for it, such as
// Chart.template.yaml.
func isChartFile(name string) bool {
	return strings.HasPrefix(name, "Chart.") && strings.Contains(name, ".yaml")
}
