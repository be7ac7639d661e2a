package crd

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/apiserver/manifest"
)

// Load gives the kinds of all CRDs in files, and in the .yaml, .yml and .json files
// below folders. Other objects may stand beside them. An error names all that is
// wrong, each with its file, line and column; nothing is loaded then.
func Load(paths ...string) ([]kind.Resource, error) {
	var l loader
	for _, path := range paths {
		before := l.seen()
		err := manifest.Files(path, l.read)
		if err != nil {
			return nil, err
		}
		if l.seen() == before {
			return nil, fmt.Errorf("%s: want CustomResourceDefinitions, found none", path)
		}
	}
	return l.result()
}

// Read gives the kinds of the CRDs in one YAML or JSON text.
func Read(text []byte) ([]kind.Resource, error) {
	var l loader
	if l.read("", text); l.seen() == 0 {
		return nil, errors.New("want CustomResourceDefinitions, found none")
	}
	return l.result()
}

// Skim gives the kinds in a text that can be served, if need be after Tidy.
func Skim(text []byte) []kind.Resource {
	var l loader
	if l.read("", text); len(l.problems) > 0 {
		return nil
	}
	return l.found
}

type loader struct {
	found        []kind.Resource
	places       map[string]loadedCRD // by the names of the definitions
	patches      []patch
	problems     []error
	strictErrors []error // are refused too, but each kind is known in spite of them
}

type loadedCRD struct {
	kind  kind.Resource
	place string // in its text, line:column
	whole []byte // the definition as JSON
}

// A patch looks like a definition, but lacks most of it: kustomize makes it a part
// of the whole one, which stands elsewhere.
type patch struct {
	file string
	node *yaml.Node
}

// seen is how many definitions were met.
func (l *loader) seen() int { return len(l.found) + len(l.patches) + len(l.problems) }

func (l *loader) result() ([]kind.Resource, error) {
	for _, p := range l.patches {
		if _, whole := l.places[manifest.Value(manifest.Value(p.node, "metadata"), "name").Value]; !whole {
			_, err := l.define(p.file, p.node)
			l.report(p.file, p.node, err)
		}
	}
	if err := errors.Join(append(l.strictErrors, l.problems...)...); err != nil {
		return nil, err
	}
	return l.found, nil
}

func (l *loader) read(file string, text []byte) {
	all, known := readCache(text)
	if !known {
		before := len(l.strictErrors) + len(l.problems) + len(l.patches)
		all = l.parse(file, text)
		if len(l.strictErrors)+len(l.problems)+len(l.patches) == before {
			writeCache(text, all)
		}
	}
	for _, d := range all {
		l.add(file, d)
	}
}

func (l *loader) add(file string, d loadedCRD) {
	name, here := d.kind.Plural+"."+d.kind.Group, strings.TrimPrefix(file+":"+d.place, ":")
	if other, twice := l.places[name]; twice {
		if !bytes.Equal(d.whole, other.whole) { // manifests of an installation repeat them
			l.problems = append(l.problems, fmt.Errorf("%s: the CustomResourceDefinition %s is defined twice, first and otherwise at %s: leave one out", here, name, other.place))
		}
		return
	}
	for i := range l.found {
		if other := &l.found[i]; other.Kind == d.kind.Kind && other.Group == d.kind.Group {
			first := other.Plural + "." + other.Group
			l.strictErrors = append(l.strictErrors, fmt.Errorf("%s: %s has the kind %s, as %s at %s has: leave one out", here, name, other.Kind, first, l.places[first].place))
		}
	}
	if l.places == nil {
		l.places = map[string]loadedCRD{}
	}
	d.place = here
	l.places[name] = d
	l.found = append(l.found, d.kind)
}

func (l *loader) parse(file string, text []byte) (all []loadedCRD) {
	objects, err := manifest.Objects(file, text)
	for _, node := range objects {
		if k := manifest.Value(node, "kind"); k == nil || k.Value != "CustomResourceDefinition" {
			continue
		}
		if manifest.Value(manifest.Value(node, "metadata"), "name") != nil && manifest.Value(manifest.Value(node, "spec"), "names") == nil {
			l.patches = append(l.patches, patch{file, node})
			continue
		}
		d, err := l.define(file, node)
		if err != nil {
			l.report(file, node, err)
			continue
		}
		all = append(all, d)
	}
	if err != nil {
		l.reportSyntaxError(file, text, err)
	}
	return all
}

// misread notes that a text is no YAML. Charts have many such files beside their
// definitions.
func (l *loader) reportSyntaxError(file string, text []byte, err error) {
	template := bytes.Contains(text, []byte("{{"))
	switch {
	case template && bytes.Contains(text, []byte("kind: CustomResourceDefinition")):
		l.problems = append(l.problems, fmt.Errorf("%s: a template of Helm, and not YAML yet: give what `helm template --include-crds` prints", file))
	case !template:
		l.problems = append(l.problems, err)
	}
}

func (l *loader) define(file string, node *yaml.Node) (loadedCRD, error) {
	content, err := manifest.Content(node)
	if err != nil {
		return loadedCRD{}, err
	}
	found := inspect(content)
	l.checkStrict(file, node, content, found.unknown)
	r, whole, err := define(content)
	if err != nil && len(found.typeErrors) > 0 {
		err = apierrors.NewInvalid(schema.GroupKind{}, "", found.typeErrors)
	}
	return loadedCRD{r, manifest.Place("", node), kind.AppendJSON(nil, whole)}, err
}

// noteFlaws notes what kubectl refuses before any rule is asked.
func (l *loader) checkStrict(file string, node *yaml.Node, content map[string]any, unknown []unknownField) {
	if given, _ := content["apiVersion"].(string); given != apiVersion {
		l.strictErrors = append(l.strictErrors, fmt.Errorf("%s: apiVersion: want %s, found %q: servers take no other since Kubernetes 1.22",
			manifest.Place(file, manifest.At(node, "apiVersion")), apiVersion, given))
		return // it has other fields
	}
	for _, f := range unknown {
		l.strictErrors = append(l.strictErrors, fmt.Errorf("%s: unknown field %q: correct its name, or leave it out", manifest.Place(file, f.at(node)), f.path.Child(f.name)))
	}
}

// refuse names each problem at its own place.
func (l *loader) report(file string, node *yaml.Node, err error) {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.ErrStatus.Details == nil || len(status.ErrStatus.Details.Causes) == 0 {
		l.problems = append(l.problems, fmt.Errorf("%s: %w", manifest.Place(file, node), err))
		return
	}
	for _, c := range status.ErrStatus.Details.Causes {
		field := externalFieldPaths.Replace(c.Field)
		l.problems = append(l.problems, fmt.Errorf("%s: %s: %s", manifest.Place(file, manifest.At(node, field)), field, c.Message))
	}
}

// asWritten names fields as a definition has them: rules see what all versions have
// in common above them.
var externalFieldPaths = strings.NewReplacer("spec.validation.", "spec.versions[0].schema.", "spec.subresources", "spec.versions[0].subresources",
	"spec.additionalPrinterColumns", "spec.versions[0].additionalPrinterColumns")
