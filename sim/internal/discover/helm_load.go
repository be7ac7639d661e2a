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
)

// complete adds the charts that a chart depends on, where they are in the repository, and
// says which are not.
func addDependencies(c *chart.Chart, dir, folder string) (lacks []string) {
	for _, d := range c.Metadata.Dependencies {
		if slices.ContainsFunc(c.Dependencies(), func(has *chart.Chart) bool { return has.Name() == d.Name }) {
			continue
		}
		if at, local := strings.CutPrefix(d.Repository, "file://"); local {
			if has, err := loadChart(filepath.Join(dir, folder, at)); err == nil {
				c.AddDependency(has)
				continue
			}
		}
		condition, _, _ := strings.Cut(d.Condition, ",")
		if on, err := chartutil.Values(c.Values).PathValue(condition); err != nil || on != false {
			lacks = append(lacks, fmt.Sprintf("the chart %s, which the chart %s depends on: `helm dependency build %s` in the repository fetches it", d.Name, folder, folder))
		}
	}
	return lacks
}

// capabilities are those of the simulated cluster.
func capabilities() *chartutil.Capabilities {
	version, _ := chartutil.ParseKubeVersion(apiserver.Version) // it is one
	served := chartutil.VersionSet{}
	for _, r := range apiserver.Builtin() {
		group := r.GVK().GroupVersion().String()
		served = append(served, group, group+"/"+r.Kind)
	}
	return &chartutil.Capabilities{KubeVersion: *version, APIVersions: served, HelmVersion: chartutil.DefaultCapabilities.HelmVersion}
}

// filled are the places that a release fills in.
var releasePlaceholder = regexp.MustCompile(`\{\{.*?\}\}|\$\{\w+\}`)

// load reads a chart. Some projects complete its Chart.yaml when they release it, and have
// a Chart.template.yaml until then.
func loadChart(folder string) (*chart.Chart, error) {
	defer log.SetOutput(log.Writer())
	log.SetOutput(io.Discard) // it tells of each symbolic link there
	if _, err := os.Stat(filepath.Join(folder, "Chart.yaml")); err == nil {
		return loader.LoadDir(folder)
	}
	var files []*loader.BufferedFile
	err := filepath.WalkDir(folder, func(path string, entry os.DirEntry, err error) error {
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

// isChart says that a file describes a chart: Chart.yaml, Chart.template.yaml.
func isChartFile(name string) bool {
	return strings.HasPrefix(name, "Chart.") && strings.Contains(name, ".yaml")
}
