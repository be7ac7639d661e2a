package history

import (
	"slices"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// AllowRejection marks the events of a saved finding that a fix may reject. An edit that has no effect, for example, can
// be fixed by making the field immutable. A creation is marked only if the failed check is about an object that the
// operator cannot handle. Otherwise a new required field would make every regression test pass.
func AllowRejection(root *yaml.Node, crds []objects.RepositoryObject, failed string) {
	timeline := yamledit.Field(root, "timeline")
	if timeline == nil {
		return
	}
	actions := []string{"patch"}
	if oracle.TraitsOf(failed).Fix == oracle.ServedOrRefused || failed == check.NoPanic {
		actions = append(actions, "apply")
	}
	for _, event := range timeline.Content {
		for _, action := range actions {
			if target := yamledit.Field(event, action); target != nil && definesKind(crds, yamledit.Text(target, "kind")) {
				yamledit.Set(event, "mayBeRejected", true, "")
			}
		}
	}
}

func definesKind(crds []objects.RepositoryObject, kind string) bool {
	return slices.ContainsFunc(crds, func(crd objects.RepositoryObject) bool {
		name, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
		return name == kind
	})
}
