package discover

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// storageClasses returns the StorageClasses that the samples and their related objects name, because the cluster
// provisions volumes only for classes that exist. It prefers the repository's own, which have the provisioner that the
// operator expects. The cluster's usual class is replaced only by one that accompanies a sample.
func (p prerequisites) storageClasses(inRepository []objects.RepositoryObject) (all []objects.RepositoryObject) {
	known := objects.Filter(inRepository, func(o objects.RepositoryObject) bool { return o.GetName() != usualClass })
	for _, sample := range p.samples {
		known = slices.Concat(sample.Related, known)
	}
	add := func(name string) {
		isClass := func(object objects.RepositoryObject) bool { return isStorageClass(object) && object.GetName() == name }
		if slices.ContainsFunc(slices.Concat(all, p.installed), isClass) {
			return
		}
		if i := slices.IndexFunc(known, isClass); i >= 0 {
			all = append(all, known[i])
		} else {
			all = append(all, newStorageClass(name))
		}
	}
	for _, name := range p.classNames("storageclass", nil) {
		add(name)
	}
	// A scenario that has StorageClasses of its own does not get the cluster's class. Claims that name no class need
	// a default, however, and an operator may fall back on the name of the usual class.
	if !slices.ContainsFunc(slices.Concat(all, p.installed), isStorageClass) {
		return nil
	}
	add(usualClass)
	if slices.ContainsFunc(slices.Concat(all, p.installed), isDefaultClass) {
		return all
	}
	all = slices.DeleteFunc(all, func(o objects.RepositoryObject) bool { return o.GetName() == usualClass && o.From == "" })
	class := newStorageClass(usualClass)
	if slices.ContainsFunc(slices.Concat(all, p.installed), func(o objects.RepositoryObject) bool { return isStorageClass(o) && o.GetName() == usualClass }) {
		class.SetName("cluster-default") // the repository's objects are not changed
	}
	class.SetAnnotations(map[string]string{defaultClassAnnotation: "true"})
	return append(all, class)
}

// usualClass is the name of the default StorageClass of the simulated cluster, and of many real ones.
const usualClass = "standard"

const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"

func isStorageClass(o objects.RepositoryObject) bool { return o.GetKind() == "StorageClass" }
func isDefaultClass(o objects.RepositoryObject) bool {
	return isStorageClass(o) && o.GetAnnotations()[defaultClassAnnotation] == "true"
}

func newStorageClass(name string) (class objects.RepositoryObject) {
	class.SetUnstructuredContent(map[string]any{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": map[string]any{"name": name},
		"provisioner": "volumes.example", "allowVolumeExpansion": true})
	return class
}

// findStorageClasses returns the repository's StorageClasses, including those in examples.
func findStorageClasses(repo *locations.Contents) []objects.RepositoryObject {
	return objects.Filter(repo.Objects, func(o objects.RepositoryObject) bool {
		return isStorageClass(o) && !lacksDriver(o) && objects.ValidateBuiltin(o) == nil
	})
}

// lacksDriver reports whether an object is a StorageClass with a kubernetes.io provisioner. Its volumes would have to
// be created by hand.
func lacksDriver(o objects.RepositoryObject) bool {
	provisioner, _ := o.Object["provisioner"].(string)
	return isStorageClass(o) && strings.HasPrefix(provisioner, "kubernetes.io/")
}

// classNames returns the sorted names of the classes that the samples, their related objects and
// the given objects use. prefix is the start of the field names in lower case, such as
// "storageclass".
func (p prerequisites) classNames(prefix string, users []objects.RepositoryObject) (names []string) {
	for _, sample := range p.samples {
		users = slices.Concat(users, []objects.RepositoryObject{sample.RepositoryObject}, sample.Related)
	}
	for _, object := range users {
		for field, value := range objects.FieldsIn(object.Object) {
			if name, _ := value.(string); name != "" && strings.HasPrefix(strings.ToLower(field), prefix) {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// podClasses returns the PriorityClasses and RuntimeClasses that the samples and the installation
// name. The API server rejects a pod whose class does not exist.
func (p prerequisites) podClasses() []objects.RepositoryObject {
	return append(p.synthesizeClasses("scheduling.k8s.io/v1", "PriorityClass", "value", int64(1000)), p.synthesizeClasses("node.k8s.io/v1", "RuntimeClass", "handler", "runc")...)
}

// synthesizeClasses returns an object for each class of a kind that is named but not installed.
// field is the kind's only required field.
func (p prerequisites) synthesizeClasses(apiVersion, kind, field string, value any) (all []objects.RepositoryObject) {
	for _, name := range p.classNames(strings.ToLower(kind), p.installed) {
		installed := func(object objects.RepositoryObject) bool {
			return object.GetKind() == kind && object.GetName() == name
		}
		class := objects.RepositoryObject{}
		class.SetUnstructuredContent(map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": map[string]any{"name": name}, field: value})
		if objects.ValidateBuiltin(class) == nil && !slices.ContainsFunc(p.installed, installed) { // validation rejects the reserved system- names
			all = append(all, class)
		}
	}
	return all
}
