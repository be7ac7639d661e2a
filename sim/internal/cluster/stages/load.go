package stages

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "sigs.k8s.io/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
)

const apiVersion, stageKind = "kwok.x-k8s.io/v1alpha1", "Stage"

// A Stage is a loaded and compiled KWOK Stage.
type Stage struct {
	name  string
	kind  string // the kind of object that the Stage selects
	place string // where the Stage is defined, as file:line:column
	spec  spec

	selectors []func(*subject) bool
	weight    value
	delay     value
	jitter    value // computes the jitter of the delay; nil if the Stage has none
	templates map[string]*template
}

// Load reads the stages in files and directories, and ignores other objects. Each stage must refer
// to a served kind. The error lists everything that is invalid or unsupported, each with its file,
// line and column.
func Load(served []apiserver.Resource, paths ...string) ([]*Stage, error) {
	l := loader{served: served}
	for _, path := range paths {
		before := len(l.found) + len(l.problems)
		if err := manifest.Files(path, l.read); err != nil {
			return nil, err
		}
		if len(l.found)+len(l.problems) == before {
			return nil, fmt.Errorf("%s: want objects of the kind %s (%s), found none", path, stageKind, apiVersion)
		}
	}
	return l.found, errors.Join(l.problems...)
}

type loader struct {
	served   []apiserver.Resource
	found    []*Stage
	problems []error

	file string
	node *yaml.Node // YAML of the Stage that is being read
}

func (l *loader) read(file string, text []byte) {
	l.file = file
	objects, err := manifest.Objects(file, text)
	if err != nil {
		l.problems = append(l.problems, err)
	}
	for _, l.node = range objects {
		version, kind := manifest.Value(l.node, "apiVersion"), manifest.Value(l.node, "kind")
		if kind == nil || kind.Value != stageKind || version == nil || !strings.HasPrefix(version.Value, "kwok.x-k8s.io/") {
			continue
		}
		if version.Value != apiVersion {
			l.report("apiVersion", "want %s, found %s", apiVersion, version.Value)
			continue
		}
		l.stage()
	}
}

// report records a problem with a field.
func (l *loader) report(field, format string, args ...any) {
	l.problems = append(l.problems, fmt.Errorf("%s: %s: %s", manifest.Place(l.file, manifest.At(l.node, field)), field, fmt.Sprintf(format, args...)))
}

func (l *loader) stage() {
	before := len(l.problems)
	d := l.decode()
	if d == nil {
		return
	}
	s := &Stage{name: d.Metadata.Name, place: manifest.Place(l.file, l.node), spec: d.Spec, templates: map[string]*template{}}
	if d.Spec.Next != nil {
		s.spec.Steps = append(d.Spec.Next.steps(), s.spec.Steps...)
	}
	if s.name == "" {
		l.report("metadata.name", "a name is required")
	}
	if i := slices.IndexFunc(l.found, func(o *Stage) bool { return o.name == s.name }); i >= 0 {
		l.report("metadata.name", "the stage %s is already defined at %s", s.name, l.found[i].place)
	}
	l.kindOf(s)
	l.compile(s)
	if len(l.problems) == before && s.spec.Selector != nil { // a stage without a selector matches nothing
		l.found = append(l.found, s)
	}
}

func (l *loader) decode() *document {
	content, err := manifest.Content(l.node)
	if err != nil {
		l.report("spec", "%v", err)
		return nil
	}
	var d document
	unknown, err := kjson.UnmarshalStrict(kind.AppendJSON(nil, content), &d)
	if err != nil {
		l.report("spec", "%v", err)
		return nil
	}
	for _, problem := range unknown {
		field := "spec"
		if at, ok := errors.AsType[kjson.FieldError](problem); ok {
			field = at.FieldPath()
		}
		l.report(field, "this field is not supported")
	}
	return &d
}

// kindOf resolves the KWOK Stage's resourceRef to a served kind.
func (l *loader) kindOf(s *Stage) {
	ref := s.spec.ResourceRef
	group, err := schema.ParseGroupVersion(cmp.Or(ref.APIGroup, "v1"))
	if err != nil {
		l.report("spec.resourceRef.apiGroup", "%v", err)
		return
	}
	i := slices.IndexFunc(l.served, func(r apiserver.Resource) bool {
		return r.Kind == ref.Kind && r.Group == group.Group
	})
	if i < 0 {
		l.report("spec.resourceRef", "the cluster has no kind %q of %s: add its CRD", ref.Kind, group)
		return
	}
	s.kind = cmp.Or(l.served[i].Key, l.served[i].Kind)
}
