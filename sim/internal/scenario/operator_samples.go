package scenario

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// resolveSamples replaces each object that has the field sample with that sample, under the object's other fields.
func (e *expansion) resolveSamples() {
	objects := slices.Clone(itemsIn(e.given, "objects"))
	for _, event := range itemsIn(e.Root, "timeline") {
		objects = append(objects, yamledit.Field(event, "apply"))
	}
	for _, o := range objects {
		reference := yamledit.Field(o, "sample")
		if reference == nil || o.Kind != yaml.MappingNode {
			continue
		}
		yamledit.Delete(o, "sample")
		if sample := e.sampleOf(reference, yamledit.Text(o, "kind")); sample != nil {
			*o = *overlay(sample, o)
		}
	}
}

// sampleOf returns the sample of a kind or in a file, or nil after reporting an error. kind may choose among the
// objects of a file.
func (e *expansion) sampleOf(reference *yaml.Node, kind string) *yaml.Node {
	if strings.ContainsAny(reference.Value, "./") {
		sample, err := e.readSample(reference.Value, kind)
		if err != nil {
			e.Errorf(e.Pos(reference), "sample: %s: %v", reference.Value, err)
			return nil
		}
		return placed(sample, reference)
	}
	setup := e.setupOf(reference)
	sample := yamledit.Field(setup, "sample")
	if setup != nil && sample == nil {
		e.Errorf(e.Pos(reference), "sample: expected a valid %s in the repository, found none: write out the object", reference.Value)
	}
	return sample
}

// readSample returns the only object in a file of the repository, or else the first of a kind. The default is the
// first kind of given.operator.
func (e *expansion) readSample(file, kind string) (*yaml.Node, error) {
	setup := e.setups[0]
	text, err := fs.ReadFile(os.DirFS(yamledit.Text(setup, "repository")), filepath.ToSlash(filepath.Clean(file)))
	if err != nil {
		return nil, fmt.Errorf("%w: expected a path relative to the root of the repository", syntax.Cause(err))
	}
	all, err := manifest.Objects(file, text)
	if err != nil {
		return nil, err
	}
	kind = cmp.Or(kind, yamledit.Text(setup, "kind"))
	i := slices.IndexFunc(all, func(o *yaml.Node) bool { return len(all) == 1 || yamledit.Text(o, "kind") == kind })
	if i < 0 {
		return nil, fmt.Errorf("expected a %s, found %d other objects: choose one with the field kind", kind, len(all))
	}
	content, err := manifest.Content(all[i])
	if err != nil {
		return nil, err
	}
	o := unstructured.Unstructured{Object: content}
	if slices.ContainsFunc(e.Catalog.Kinds, func(k Kind) bool { return k.Kind == o.GetKind() && k.Namespaced }) {
		o.SetNamespace(cmp.Or(o.GetNamespace(), identity(yamledit.Field(setup, "sample"))[1], "default"))
	} else {
		o.SetNamespace("")
	}
	sample := &yaml.Node{}
	return sample, sample.Encode(o.Object)
}
