package operator

import (
	"slices"
	"strings"
)

// podClasses are those of priorities and runtimes that the samples and the installation name: a cluster takes no pod of another.
func (o *Operator) podClasses() []Object {
	return append(o.classesNamed("scheduling.k8s.io/v1", "PriorityClass", "value", int64(1000)), o.classesNamed("node.k8s.io/v1", "RuntimeClass", "handler", "runc")...)
}

// classesNamed makes up those of a kind, with the one field that it needs.
func (o *Operator) classesNamed(apiVersion, kind, field string, value any) (all []Object) {
	for _, name := range o.named(strings.ToLower(kind), o.Installed) {
		installed := func(has Object) bool { return has.GetKind() == kind && has.GetName() == name }
		class := Object{}
		class.SetUnstructuredContent(map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}, field: value})
		if unfit(class) == nil && !slices.ContainsFunc(o.Installed, installed) { // the names of the system's own are refused
			all = append(all, class)
		}
	}
	return all
}
