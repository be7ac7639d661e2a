package operator

import "slices"

// priorityClasses are those that the samples and the installation name: a cluster takes no pod of another.
func (o *Operator) priorityClasses() (all []Object) {
	for _, name := range o.named("priorityclass", o.Installed) {
		installed := func(has Object) bool { return has.GetKind() == "PriorityClass" && has.GetName() == name }
		class := Object{}
		class.SetUnstructuredContent(map[string]any{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": map[string]any{"name": name}, "value": int64(1000)})
		if unfit(class) == nil && !slices.ContainsFunc(o.Installed, installed) { // the names of the system's own are refused
			all = append(all, class)
		}
	}
	return all
}
