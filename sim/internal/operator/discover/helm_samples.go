package discover

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// addChartSamples renders the Helm charts that create a kind for which no file has a sample, and
// adds the rendered objects to repo.objects. Some custom resources are only ever created by a
// chart. Other rendered objects are skipped if the installation has them already.
func (repo *repository) addChartSamples(crds, installed []RepositoryObject) {
	withoutSample := slices.DeleteFunc(slices.Clone(crds), func(kind RepositoryObject) bool {
		return slices.ContainsFunc(repo.objects, func(o RepositoryObject) bool { return definesKindOf(kind, o) })
	})
	for _, folder := range repo.charts {
		if !slices.ContainsFunc(withoutSample, func(kind RepositoryObject) bool { return repo.chartCreates(folder, kind) }) {
			continue
		}
		rendered, _, err := renderChart(repo.dir, folder, nil)
		if err != nil {
			continue // a chart that cannot be rendered provides no sample
		}
		repo.objects = append(repo.objects, slices.DeleteFunc(rendered.objects, func(o RepositoryObject) bool {
			isInstalled := slices.ContainsFunc(installed, func(i RepositoryObject) bool { return i.Ref() == o.Ref() })
			return isInstalled && !slices.ContainsFunc(withoutSample, func(kind RepositoryObject) bool { return definesKindOf(kind, o) })
		})...)
	}
}

// chartCreates reports whether a template of a chart has an object of the CRD's kind.
func (repo *repository) chartCreates(folder string, kind RepositoryObject) bool {
	name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
	found := false
	_ = walkFiles(filepath.Join(repo.dir, folder, "templates"), func(file string) error { // a chart may have no templates
		text, _ := readText(filepath.Join(repo.dir, folder, "templates", file))
		found = found || strings.Contains("\n"+string(text), "\nkind: "+name+"\n")
		return nil
	})
	return found
}
