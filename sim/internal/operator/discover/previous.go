package discover

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A PreviousSpec is the spec that a sample had in the previous release.
type PreviousSpec struct {
	Release string
	Spec    map[string]any // the old spec, pruned and defaulted by the current CRD
	Patch   map[string]any // the merge patch that kubectl apply would send for the current sample
	// HadWebhooks reports that the release had mutating webhooks. Their effect on the stored object
	// is unknown, so the old object cannot be part of the initial cluster state: the scenario
	// creates it through the current webhooks.
	HadWebhooks bool
}

// findPreviousSpecs sets Previous for each sample whose spec was different in the previous release. It returns a
// message for each old sample that the current CRD rejects.
func (h *gitHistory) findPreviousSpecs(ctx context.Context, samples []Sample, crds []objects.RepositoryObject) (missing []string) {
	release := h.lastRelease(ctx)
	if release == "" {
		return nil
	}
	for i := range samples {
		s := &samples[i]
		kind, _ := objects.CRDFor(crds, s.RepositoryObject)
		old := h.sampleAt(ctx, s, release, kind)
		if old == nil {
			continue
		}
		if err := objects.ValidateCustom(kind, *old); err != nil {
			missing = append(missing, fmt.Sprintf("backward compatibility: the current CRD rejects the sample %s of release %s, or drops some of its fields: %v", s.GetKind(), release, err))
		}
		s.Previous = s.previousSpec(*old, kind)
		if s.Previous != nil {
			s.Previous.Release, s.Previous.HadWebhooks = release, h.hadWebhooks(ctx, release)
		}
	}
	return missing
}

// sampleAt returns a sample as a release had it, or nil if the release had the same spec or no such sample.
func (h *gitHistory) sampleAt(ctx context.Context, s *Sample, release string, kind objects.RepositoryObject) (old *objects.RepositoryObject) {
	path, _, _ := strings.Cut(s.From, ":") // drop the ":line" suffix of a Markdown code block
	if path == "" {
		return nil // a synthesized sample has no file, and so no earlier version
	}
	text := h.fileAt(ctx, release, path)
	read := objects.ParseConcrete
	if path != s.From {
		read = objects.ParseMarkdown
	}
	for _, other := range read(path, text) {
		now := objects.ToStorageVersion(kind, other)
		switch {
		case !objects.DefinesKindOf(kind, other) || other.GetName() != s.GetName() || other.Object["spec"] == nil:
		case reflect.DeepEqual(other.Object["spec"], s.RepositoryObject.Object["spec"]):
			return nil
		case now.GetAPIVersion() != other.GetAPIVersion() && objects.SpecText(kind, "conversion", "strategy") == "Webhook": // skip it: the conversion webhook's result is unknown
		case old == nil:
			old = &now
		}
	}
	return old
}

// previousSpec returns the spec of an old sample as the current CRD prunes and defaults it, or nil
// if the CRD rejects the sample.
func (s *Sample) previousSpec(old, kind objects.RepositoryObject) *PreviousSpec {
	r, err := crd.Define(kind.Object)
	if err != nil {
		return nil
	}
	content, err := r.Rules.Code().Complete(old.Object)
	if err != nil {
		return nil
	}
	spec, _ := content["spec"].(map[string]any)
	if objects.ValidateCustom(kind, objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: content}}) != nil {
		return nil
	}
	var texts [3][]byte
	for i, spec := range []any{old.Object["spec"], s.RepositoryObject.Object["spec"], spec} {
		texts[i], _ = json.Marshal(spec) // cannot fail: the specs were decoded from JSON
	}
	b := &PreviousSpec{Spec: spec}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch(texts[0], texts[1], texts[2])
	if err != nil || json.Unmarshal(patch, &b.Patch) != nil {
		return nil
	}
	return b
}
