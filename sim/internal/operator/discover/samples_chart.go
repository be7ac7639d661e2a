package discover

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// addChartSamples renders the Helm charts that create a kind for which no file has a sample, and
// adds the rendered objects to repo.objects. Some custom resources are only ever created by a
// chart. Other rendered objects are skipped if the installation has them already.
func addChartSamples(repo *locations.Contents, crds, installed []objects.RepositoryObject) {
	withoutSample := slices.DeleteFunc(slices.Clone(crds), func(kind objects.RepositoryObject) bool {
		return slices.ContainsFunc(repo.Objects, func(o objects.RepositoryObject) bool { return objects.DefinesKindOf(kind, o) })
	})
	for _, folder := range repo.Charts {
		if !slices.ContainsFunc(withoutSample, func(kind objects.RepositoryObject) bool { return chartCreates(repo, folder, kind) }) {
			continue
		}
		rendered, _, err := helm.Render(repo.Dir, folder, nil)
		if err != nil {
			continue // a chart that cannot be rendered provides no sample
		}
		repo.Objects = append(repo.Objects, slices.DeleteFunc(rendered.Objects, func(o objects.RepositoryObject) bool {
			isInstalled := slices.ContainsFunc(installed, func(i objects.RepositoryObject) bool { return i.Ref() == o.Ref() })
			return isInstalled && !slices.ContainsFunc(withoutSample, func(kind objects.RepositoryObject) bool { return objects.DefinesKindOf(kind, o) })
		})...)
	}
}

// chartCreates reports whether a template of a chart has an object of the CRD's kind.
func chartCreates(repo *locations.Contents, folder string, kind objects.RepositoryObject) bool {
	name, _, _ := unstructured.NestedString(kind.Object, "spec", "names", "kind")
	found := false
	_ = repofile.Walk(filepath.Join(repo.Dir, folder, "templates"), func(file string) error { // a chart may have no templates
		text, _ := repofile.Read(filepath.Join(repo.Dir, folder, "templates", file))
		found = found || strings.Contains("\n"+string(text), "\nkind: "+name+"\n")
		return nil
	})
	return found
}
