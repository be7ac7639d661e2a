package discover

import (
	"slices"
	"strings"
)

// storageClasses are those that the samples name, and what is beside them: a cluster makes volumes of
// no others. Those of the repository have the driver that the operator expects.
func (o *Operator) storageClasses() (all []Object) {
	for _, name := range o.classNames("storageclass", nil) {
		of := func(has Object) bool { return isStorageClass(has) && has.GetName() == name }
		if slices.ContainsFunc(o.Installed, of) {
			continue
		}
		if i := slices.IndexFunc(o.classes, of); i >= 0 {
			all = append(all, o.classes[i])
			continue
		}
		all = append(all, newStorageClass(name))
	}
	// A scenario that has classes does not get the cluster's, which claims without one need.
	if has := slices.Concat(all, o.Installed); slices.ContainsFunc(has, isStorageClass) && !slices.ContainsFunc(has, isDefaultClass) {
		class := newStorageClass("cluster-default")
		class.SetAnnotations(map[string]string{defaultClassAnnotation: "true"})
		all = append(all, class)
	}
	return all
}

const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"

func isStorageClass(o Object) bool { return o.GetKind() == "StorageClass" }
func isDefaultClass(o Object) bool {
	return isStorageClass(o) && o.GetAnnotations()[defaultClassAnnotation] == "true"
}

func newStorageClass(name string) (class Object) {
	class.SetUnstructuredContent(map[string]any{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": map[string]any{"name": name},
		"provisioner": "volumes.example", "allowVolumeExpansion": true})
	return class
}

// classes are the storage classes that the repository has, be it in an example. Those of
// kubernetes.io have no driver: somebody would have to make their volumes.
func (repo *repository) storageClasses() []Object {
	return slices.DeleteFunc(slices.Clone(repo.objects), func(o Object) bool {
		provisioner, _ := o.Object["provisioner"].(string)
		return !isStorageClass(o) || strings.HasPrefix(provisioner, "kubernetes.io/") || validateBuiltin(o) != nil
	})
}

// named are the classes of a sort that stand in the samples, beside them, or in further objects.
func (o *Operator) classNames(sort string, objects []Object) (names []string) {
	for _, sample := range o.Samples {
		objects = slices.Concat(objects, []Object{sample.Object}, sample.Related)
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

// podClasses are those of priorities and runtimes that the samples and the installation name: a cluster takes no pod of another.
func (o *Operator) podClasses() []Object {
	return append(o.synthesizeClasses("scheduling.k8s.io/v1", "PriorityClass", "value", int64(1000)), o.synthesizeClasses("node.k8s.io/v1", "RuntimeClass", "handler", "runc")...)
}

// classesNamed makes up those of a kind, with the one field that it needs.
func (o *Operator) synthesizeClasses(apiVersion, kind, field string, value any) (all []Object) {
	for _, name := range o.classNames(strings.ToLower(kind), o.Installed) {
		installed := func(has Object) bool { return has.GetKind() == kind && has.GetName() == name }
		class := Object{}
		class.SetUnstructuredContent(map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}, field: value})
		if validateBuiltin(class) == nil && !slices.ContainsFunc(o.Installed, installed) { // the names of the system's own are refused
			all = append(all, class)
		}
	}
	return all
}
