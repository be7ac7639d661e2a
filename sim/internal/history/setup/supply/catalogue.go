package supply

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Catalogue holds what an operator's repository says about the objects that the operator may read.
type Catalogue struct {
	// SuppliesLeftovers also supplies a child that the operator gets by name but never creates, as an earlier version may have left
	// it. An oracle cannot judge such a world, but two revisions can be compared in it.
	SuppliesLeftovers bool

	Operator *discover.Operator
	Corpus   *values.Corpus
	// Code returns the operator's source code.
	Code func() *coverage.Codebase

	// uses and certificate are computed on demand.
	uses        *coverage.FieldUses
	certificate string
}

// A Vicinity holds the objects around one sample. The type implements generate.Surroundings.
type Vicinity struct {
	*Catalogue
	sample *discover.Sample
	target *action.Target
}

// Around returns the surroundings of a sample, which is the given target of its histories.
func (c *Catalogue) Around(sample *discover.Sample, target *action.Target) *Vicinity {
	return &Vicinity{Catalogue: c, sample: sample, target: target}
}

func (c *Catalogue) fieldUses() *coverage.FieldUses {
	if c.uses == nil {
		c.uses = new(coverage.UsesIn(c.Code()))
	}
	return c.uses
}

// crdOf returns the CRD of an object's kind, or nil if the kind is built in.
func (c *Catalogue) crdOf(manifest map[string]any) map[string]any {
	group, _, _ := strings.Cut(jsonobj.String(manifest, "apiVersion"), "/")
	for _, d := range c.Operator.CRDs {
		if jsonobj.String(d.Object, "spec", "group") == group && jsonobj.String(d.Object, "spec", "names", "kind") == jsonobj.KindOf(manifest) {
			return d.Object
		}
	}
	return nil
}

// fieldsOf returns the fields of an object, with values that its schema accepts.
func (c *Catalogue) fieldsOf(manifest map[string]any) []delta.FieldChanges {
	object := objectOf(manifest)
	kind, err := values.NewKindSchema(c.crdOf(manifest), object.GroupVersionKind().Version)
	if err != nil {
		kind = values.KindOf(manifest)
	}
	fields, _ := kind.Fields(manifest, c.Corpus)
	return fields
}

func objectOf(manifest map[string]any) objects.RepositoryObject {
	object := objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: manifest}}
	object.Cluster = object.GetNamespace() == ""
	return object
}
