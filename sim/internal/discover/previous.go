package discover

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"

	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
)

// An Older specification is the one that a sample had in the last release.
type PreviousSpec struct {
	Release string
	Spec    map[string]any // without what today's definition drops, and with its defaults
	Patch   map[string]any // what kubectl apply makes of it with today's sample
	// completed says that the operator had webhooks that change what users write. What they
	// made of it nobody knows: so today's do it, and it is not there before them.
	HadWebhooks bool
}

// upgrades looks into the last release for other specifications of the samples.
func (o *Operator) findPreviousSpecs() {
	release := lastRelease(o.Dir)
	if release == "" {
		return
	}
	for i := range o.Samples {
		s := &o.Samples[i]
		kind := o.CRDs[slices.IndexFunc(o.CRDs, func(k Object) bool { return definesKindOf(k, s.Object) })]
		old := s.inRelease(o.Dir, release, kind)
		if old == nil {
			continue
		}
		if err := validateCustom(kind, *old); err != nil {
			o.Missing = append(o.Missing, fmt.Sprintf("what users may have in a %s since %s: today's definition does not take it: %v", s.GetKind(), release, err))
		}
		if s.Previous = s.previousSpec(*old, kind); s.Previous != nil {
			s.Previous.Release, s.Previous.HadWebhooks = release, hadWebhooks(o.Dir, release)
		}
	}
}

// in is the sample as a release has it, if that is another one.
func (s *Sample) inRelease(dir, release string, kind Object) (old *Object) {
	path, _, _ := strings.Cut(s.From, ":") // a block of Markdown has a line
	if path == "" {
		return nil // it is made up
	}
	text := fileAt(dir, release, path)
	read := concreteObjects
	if path != s.From {
		read = markdownObjects
	}
	for _, other := range read(path, text) {
		now := toStorageVersion(kind, other)
		switch {
		case !definesKindOf(kind, other) || other.GetName() != s.GetName() || other.Object["spec"] == nil:
		case reflect.DeepEqual(other.Object["spec"], s.Object.Object["spec"]):
			return nil
		case now.GetAPIVersion() != other.GetAPIVersion() && hasConversionWebhook(kind): // by a webhook, to who knows what
		case old == nil:
			old = &now
		}
	}
	return old
}

func hasConversionWebhook(kind Object) bool {
	strategy, _, _ := unstructured.NestedString(kind.Object, "spec", "conversion", "strategy")
	return strategy == "Webhook"
}

// since is what today's server makes of an older sample, or nil if it takes no such object.
func (s *Sample) previousSpec(old, kind Object) *PreviousSpec {
	r, err := crd.Define(kind.Object)
	if err != nil {
		return nil
	}
	content, err := r.Rules.Code().Complete(old.Object)
	if err != nil {
		return nil
	}
	spec, _ := content["spec"].(map[string]any)
	if validateCustom(kind, Object{Unstructured: unstructured.Unstructured{Object: content}}) != nil {
		return nil
	}
	var texts [3][]byte
	for i, spec := range []any{old.Object["spec"], s.Object.Object["spec"], spec} {
		texts[i], _ = json.Marshal(spec) // what was read can be written
	}
	b := &PreviousSpec{Spec: spec}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(texts[0], texts[1], texts[2])
	if err != nil || json.Unmarshal(patch, &b.Patch) != nil {
		return nil
	}
	return b
}
