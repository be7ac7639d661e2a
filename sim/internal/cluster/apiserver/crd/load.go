package crd

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Load returns the kinds of all CRDs in the given files, and in the .yaml, .yml and .json files
// under the given directories. It ignores other objects. If anything is invalid, Load returns no
// kinds, and the error lists every problem with its file, line and column.
func Load(paths ...string) ([]kind.Resource, error) {
	var l loader
	for _, path := range paths {
		before := l.seen()
		err := manifest.Files(path, l.readFile)
		if err != nil {
			return nil, err
		}
		if l.seen() == before {
			return nil, fmt.Errorf("%s: want CustomResourceDefinitions, found none", path)
		}
	}
	return l.result()
}

// Read returns the kinds of the CRDs in YAML or JSON text.
func Read(text []byte) ([]kind.Resource, error) {
	var l loader
	if l.read("", text); l.seen() == 0 {
		return nil, errors.New("want CustomResourceDefinitions, found none")
	}
	return l.result()
}

// Skim returns the kinds of the CRDs in text, tolerating the problems that Tidy removes. It returns
// nil for any other problem.
func Skim(text []byte) []kind.Resource {
	var l loader
	if l.read("", text); len(l.problems) > 0 {
		return nil
	}
	return l.found
}

type loader struct {
	found        []kind.Resource
	places       map[string]loadedCRD // the CRDs loaded so far with their source positions, by CRD name
	copies       int                  // the number of CRDs that had been loaded before
	patches      []patch
	problems     []error
	strictErrors []error // strict decoding errors; they fail the load, but the kind can still be built
}

type loadedCRD struct {
	kind  kind.Resource
	place string // line:column in the source text
	whole []byte // the complete CRD as JSON
}

// A patch is a CRD object without spec.names: a kustomize patch for a complete CRD in another file.
type patch struct {
	file string
	node *yaml.Node
}

// seen counts the CRDs encountered so far, valid or not.
func (l *loader) seen() int { return len(l.found) + l.copies + len(l.patches) + len(l.problems) }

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

// validFiles holds the CRDs of files by their text, because every scenario of a search loads the same files.
var validFiles memo.Memo[memo.Hash, []loadedCRD]

var errNotValid = errors.New("the text has problems or patches")

// readFile is like read, but it decodes a valid text once, so that all loads share the compiled schemas.
func (l *loader) readFile(file string, text []byte) {
	all, err := validFiles.Get(memo.Text(text), func() ([]loadedCRD, error) { return new(loader).crdsOf(file, text) })
	if err != nil {
		all, _ = l.crdsOf(file, text) // l records the problems, under the name of this file
	}
	l.addAll(file, all)
}

func (l *loader) read(file string, text []byte) {
	all, _ := l.crdsOf(file, text) // l records the problems
	l.addAll(file, all)
}

// crdsOf returns the valid CRDs in a text, and errNotValid if it has recorded a problem or a patch.
func (l *loader) crdsOf(file string, text []byte) ([]loadedCRD, error) {
	if all, known := readCache(text); known {
		return all, nil
	}
	before := len(l.strictErrors) + len(l.problems) + len(l.patches)
	all := l.parse(file, text)
	if len(l.strictErrors)+len(l.problems)+len(l.patches) > before {
		return all, errNotValid
	}
	writeCache(text, all)
	return all, nil
}

func (l *loader) addAll(file string, all []loadedCRD) {
	for _, d := range all {
		l.add(file, d)
	}
}

func (l *loader) add(file string, d loadedCRD) {
	name, here := d.kind.Plural+"."+d.kind.Group, strings.TrimPrefix(file+":"+d.place, ":")
	if other, twice := l.places[name]; twice {
		l.copies++
		if !bytes.Equal(d.whole, other.whole) { // identical copies are fine: installation manifests repeat CRDs
			l.problems = append(l.problems, fmt.Errorf("%s: the CustomResourceDefinition %s is defined twice, with different content at %s: remove one", here, name, other.place))
		}
		return
	}
	for i := range l.found {
		if other := &l.found[i]; other.Kind == d.kind.Kind && other.Group == d.kind.Group {
			first := other.Plural + "." + other.Group
			l.strictErrors = append(l.strictErrors, fmt.Errorf("%s: %s defines the kind %s, which %s at %s already defines: remove one", here, name, other.Kind, first, l.places[first].place))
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

// reportSyntaxError records that a file is not valid YAML. It ignores Helm templates without a CRD,
// since charts have many of them.
func (l *loader) reportSyntaxError(file string, text []byte, err error) {
	template := bytes.Contains(text, []byte("{{"))
	switch {
	case template && bytes.Contains(text, []byte("kind: CustomResourceDefinition")):
		l.problems = append(l.problems, fmt.Errorf("%s: this is a Helm template, not YAML: use the output of `helm template --include-crds`", file))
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

// checkStrict records the errors for which kubectl rejects a CRD before validation.
func (l *loader) checkStrict(file string, node *yaml.Node, content map[string]any, unknown []unknownField) {
	if given, _ := content["apiVersion"].(string); given != apiVersion {
		l.strictErrors = append(l.strictErrors, fmt.Errorf("%s: apiVersion: want %s, found %q: other versions were removed in Kubernetes 1.22",
			manifest.Place(file, manifest.At(node, "apiVersion")), apiVersion, given))
		return // CRDs of other API versions have different fields
	}
	for _, f := range unknown {
		l.strictErrors = append(l.strictErrors, fmt.Errorf("%s: unknown field %q: correct or remove it", manifest.Place(file, f.at(node)), f.path.Child(f.name)))
	}
}

// report records each cause of a validation error at the position of its field.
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

// externalFieldPaths maps field paths in validation errors to those in the file. Validation runs on
// the internal type, which moves fields that all versions share to the top of the spec.
var externalFieldPaths = strings.NewReplacer("spec.validation.", "spec.versions[0].schema.", "spec.subresources", "spec.versions[0].subresources",
	"spec.additionalPrinterColumns", "spec.versions[0].additionalPrinterColumns")
