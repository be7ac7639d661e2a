package crd

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// A validCRD is a CRD that has passed validation. Another CRD that differs from it only in its metadata
// and its conversion shares its validation and its compiled schemas.
type validCRD struct {
	kind     kind.Resource
	brief    *definition // the CRD, perhaps without its schemas
	whole    func() (*definition, error)
	variants sync.Map // kind.State.ID of the other CRD's outline -> kind.Resource
}

var validCRDs sync.Map // releaseKey of outline.SchemaKey -> *validCRD

// remember registers the CRD under each of the given forms, such as with and without its defaults.
func (v *validCRD) remember(release emulation.Release, forms ...map[string]any) {
	for _, content := range forms {
		validCRDs.LoadOrStore(releaseKey{release, outline.SchemaKey(content)}, v)
	}
}

// redefine returns the kind of a CRD that has the same outline.SchemaKey as v.
func (v *validCRD) redefine(content map[string]any) (kind.Resource, error) {
	state, err := validate(outline.Of(content))
	if err != nil {
		return kind.Resource{}, err
	}
	if known, ok := v.variants.Load(state.ID); ok {
		return known.(kind.Resource), nil
	}
	var other definition
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(state.Content, &other); err != nil {
		return kind.Resource{}, err
	}
	if reflect.DeepEqual(other.ObjectMeta, v.brief.ObjectMeta) && reflect.DeepEqual(other.Spec.Conversion, v.brief.Spec.Conversion) {
		return v.kind, nil
	}
	changed := func(d definition) *definition {
		d.ObjectMeta, d.Spec.Conversion = other.ObjectMeta, other.Spec.Conversion
		return &d
	}
	r, err := resourceOf(changed(*v.brief), func() (*definition, error) {
		d, err := v.whole()
		if err != nil {
			return nil, err
		}
		return changed(*d), nil
	})
	if err != nil {
		return r, err
	}
	shareSchema(&r, &v.kind)
	for i := range r.Views {
		shareSchema(r.Views[i].Resource, v.kind.Views[i].Resource)
	}
	v.variants.Store(state.ID, r)
	return r, nil
}

// shareSchema makes one version of a kind use the compiled schema of another. The Rules remain distinct,
// because a server tells kinds apart by them.
func shareSchema(r, from *kind.Resource) {
	r.Rules, r.Conform = kind.NewRules(r.GVK().GroupVersion().WithResource(r.Plural), from.Rules.Code), from.Conform
}
