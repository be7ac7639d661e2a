package cluster

import (
	_ "embed"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

//go:embed working.yaml
var defaultObjects string

// Working describes a complete working cluster. It returns the names of its fakes and programs, and
// its default objects. A scenario's own objects of a kind replace the defaults of that kind.
func Working() (standIns []string, objects []map[string]any) {
	for document := range strings.SplitSeq(defaultObjects, "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			panic("cluster: working.yaml: " + err.Error())
		}
		objects = append(objects, object)
	}
	// Omit the workloads fake: this cluster has the real controllers, which create pods.
	return slices.DeleteFunc(Names(StandIns()), func(name string) bool { return name == workloadsStandIn.Name }), objects
}
