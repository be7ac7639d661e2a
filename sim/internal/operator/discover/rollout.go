package discover

import (
	"go/build"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Recreates reports whether the installation stops the operator's pod before it starts the next one, as a
// StatefulSet and a Deployment with the strategy Recreate do.
func (o *Operator) Recreates() bool {
	return slices.ContainsFunc(slices.Concat(o.ownObjects, o.Installed), func(own objects.RepositoryObject) bool {
		strategy, _, _ := unstructured.NestedString(own.Object, "spec", "strategy", "type")
		return own.GetUID() == "operator" && (own.GetKind() == "StatefulSet" || strategy == "Recreate")
	})
}

// Validate returns an error if the operator's CRDs would reject the spec of a stored object, or prune it.
func (o *Operator) Validate(stored map[string]any) error {
	object := objects.RepositoryObject{Unstructured: *(&unstructured.Unstructured{Object: stored}).DeepCopy()}
	delete(object.Object, "status")
	object.Object["metadata"] = map[string]any{"name": object.GetName(), "namespace": object.GetNamespace()}
	if d, custom := objects.CRDFor(o.CRDs, object); custom {
		return objects.ValidateCustom(d, object)
	}
	return nil
}

// CRDFile returns the file that defines a kind, relative to Dir. If no file does, it returns the folder of the
// operator's main package.
func (o *Operator) CRDFile(kind string) string {
	for _, crd := range o.manifests {
		if objects.DefinedKind(crd).Kind == kind && kind != "" {
			file, _, _ := strings.Cut(crd.From, ":")
			return file
		}
	}
	return o.Programs[0].Dir
}

// IsProgram reports whether a folder has a main package.
func IsProgram(dir string) bool {
	pkg, _ := build.ImportDir(dir, 0) // the name is set even if some file has an error
	return pkg.IsCommand()
}
