package cluster

import (
	_ "embed"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

//go:embed working.yaml
var defaultObjects string

// Working is a cluster that works by itself: the names of its stand-ins and programs, and
// the objects that it has, unless a story brings its own of their kind.
func Working() (standIns []string, objects []map[string]any) {
	for document := range strings.SplitSeq(defaultObjects, "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			panic("cluster: working.yaml: " + err.Error())
		}
		objects = append(objects, object)
	}
	// Workloads have real controllers here, which make pods.
	return slices.DeleteFunc(Names(StandIns()), func(name string) bool { return name == workloadsStandIn.Name }), objects
}
