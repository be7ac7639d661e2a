package history

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// dependenciesOf returns the objects that a sample may need, those that it names first. It leaves out what the
// sample cannot exist without, such as its namespace and its owner, and the objects that depend on the sample.
func dependenciesOf(sample *discover.Sample) []action.Dependency {
	initial := slices.DeleteFunc(slices.Clone(sample.Foreign), func(o objects.RepositoryObject) bool {
		return o.GetUID() == "" || slices.ContainsFunc(sample.GetOwnerReferences(), func(owner metav1.OwnerReference) bool { return owner.UID == o.GetUID() })
	})
	referenced := slices.DeleteFunc(slices.Clone(sample.Related), func(o objects.RepositoryObject) bool { return !sample.RefersTo(o) })
	var named, others []action.Dependency
	for _, o := range slices.Concat(sample.Related, initial) {
		d := action.Dependency{Manifest: o.Manifest(), TestedLate: len(referenced) == 1 && referenced[0].Ref() == o.Ref()}
		switch {
		case o.GetKind() == "Namespace" || o.CreatesNamespace(sample.NamespaceOrDefault()) || sample.CreatesNamespace(o.NamespaceOrDefault()):
		case o.GetKind() == "StorageClass": // the installation has the classes that a sample names
		case sample.RefersTo(o):
			named = append(named, d)
		case !o.RefersTo(sample.RepositoryObject):
			others = append(others, d)
		}
	}
	return append(named, others...)
}
