package helm

import (
	"bytes"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
)

// switches returns the paths of the boolean values that are false and have one of the words in their
// name, such as "crds.enabled" and "installCRDs" for "crd".
func switches(path string, values map[string]any, words ...string) (all []string) {
	for name, value := range values {
		switch v := value.(type) {
		case map[string]any:
			all = append(all, switches(path+name+".", v, words...)...)
		case bool:
			if !v && slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.ToLower(path+name), word) }) {
				all = append(all, path+name)
			}
		}
	}
	slices.Sort(all)
	return all
}

// reachesContainer reports whether a template with containers may use a value.
func reachesContainer(c *chart.Chart, value string) bool {
	return slices.ContainsFunc(c.Templates, func(t *common.File) bool {
		lacks := func(name string) bool { return !bytes.Contains(t.Data, []byte("."+name)) }
		return bytes.Contains(t.Data, []byte("containers:")) && !slices.ContainsFunc(strings.Split(value, "."), lacks)
	})
}

// Switches returns the boolean values of the chart in a folder that are false and have one of the words in their path.
// A chart that cannot be read has none.
func Switches(folder string, words ...string) []string {
	c, err := loadChart(folder)
	if err != nil {
		return nil
	}
	return switches("", c.Values, words...)
}

// ContainerSwitches is like Switches, but returns all values that a template with containers may use.
func ContainerSwitches(folder string) []string {
	c, err := loadChart(folder)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(switches("", c.Values, ""), func(value string) bool { return !reachesContainer(c, value) })
}
