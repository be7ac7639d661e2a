package operator

import (
	"slices"
	"strings"
)

// storageClasses are those that the samples name, and what is beside them: a cluster makes volumes of
// no others. Those of the repository have the driver that the operator expects.
func (o *Operator) storageClasses() (all []Object) {
	for _, name := range o.named("storageclass", nil) {
		of := func(has Object) bool { return isClass(has) && has.GetName() == name }
		if slices.ContainsFunc(o.Installed, of) {
			continue
		}
		if i := slices.IndexFunc(o.classes, of); i >= 0 {
			all = append(all, o.classes[i])
			continue
		}
		all = append(all, madeUpClass(name))
	}
	// A scenario that has classes does not get the cluster's, which claims without one need.
	if has := slices.Concat(all, o.Installed); slices.ContainsFunc(has, isClass) && !slices.ContainsFunc(has, isDefault) {
		class := madeUpClass("cluster-default")
		class.SetAnnotations(map[string]string{defaultClass: "true"})
		all = append(all, class)
	}
	return all
}

const defaultClass = "storageclass.kubernetes.io/is-default-class"

func isClass(o Object) bool   { return o.GetKind() == "StorageClass" }
func isDefault(o Object) bool { return isClass(o) && o.GetAnnotations()[defaultClass] == "true" }

func madeUpClass(name string) (class Object) {
	class.SetUnstructuredContent(map[string]any{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": map[string]any{"name": name},
		"provisioner": "volumes.example", "allowVolumeExpansion": true})
	return class
}

// classes are the storage classes that the repository has, be it in an example. Those of
// kubernetes.io have no driver: somebody would have to make their volumes.
func (t *tree) classes() []Object {
	return slices.DeleteFunc(slices.Clone(t.objects), func(o Object) bool {
		provisioner, _ := o.Object["provisioner"].(string)
		return !isClass(o) || strings.HasPrefix(provisioner, "kubernetes.io/") || unfit(o) != nil
	})
}

// named are the classes of a sort that stand in the samples, beside them, or in further objects.
func (o *Operator) named(sort string, objects []Object) (names []string) {
	for _, sample := range o.Samples {
		objects = slices.Concat(objects, []Object{sample.Object}, sample.With)
	}
	for _, object := range objects {
		names = append(names, classesIn(sort, object.Object)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// classesIn are the classes of a sort that stand anywhere in a value.
func classesIn(sort string, value any) (names []string) {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			if name, ok := inner.(string); ok && name != "" && strings.HasPrefix(strings.ToLower(key), sort) {
				names = append(names, name)
			}
			names = append(names, classesIn(sort, inner)...)
		}
	case []any:
		for _, inner := range v {
			names = append(names, classesIn(sort, inner)...)
		}
	}
	return names
}
