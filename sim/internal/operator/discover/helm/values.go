package helm

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// ReadValues merges some files as the flag --values of Helm does, and has Helm's errors. Helm's own function is not used,
// because it would also download a URL.
func ReadValues(files []string) (map[string]any, error) {
	all := map[string]any{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		values, err := loader.LoadValues(bytes.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("failed to parse %s: %w", file, err)
		}
		all = loader.MergeMaps(all, values)
	}
	mask.LearnFields(all)
	return all, nil
}

// valuesFor returns the user's values as they reach a chart. A distribution often wraps the chart in one of its own, whose
// values have a section with the name of the wrapped chart. That chart then gets its section and the global values.
func valuesFor(c *chart.Chart, user map[string]any) map[string]any {
	if !isWrapped(c, user) {
		return user
	}
	section := user[c.Name()].(map[string]any)
	if global, has := user[common.GlobalKey]; has {
		return loader.MergeMaps(section, map[string]any{common.GlobalKey: global})
	}
	return section
}

// isWrapped reports whether the user's values are those of a chart that wraps c.
func isWrapped(c *chart.Chart, user map[string]any) bool {
	_, hasSection := user[c.Name()].(map[string]any)
	_, isOwnValue := c.Values[c.Name()]
	isDependency := slices.ContainsFunc(c.Metadata.Dependencies, func(d *chart.Dependency) bool { return d.Name == c.Name() || d.Alias == c.Name() })
	return hasSection && !isOwnValue && !isDependency
}
