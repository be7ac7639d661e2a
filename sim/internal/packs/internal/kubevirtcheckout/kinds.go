package kubevirtcheckout

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// components is the package in which virt-operator defines the CRDs that it installs.
const components = "pkg/virt-operator/resource/generate/components"

// requiredKinds are those of kubevirt.io/v1 that the fakes and the pack's objects use.
var requiredKinds = []string{"KubeVirt", facts.KindVM, facts.KindVMI, facts.KindMigration}

// kinds returns a manifest with the CRDs of the checkout in dir.
func kinds(dir string) (string, error) {
	folder := filepath.Join(dir, filepath.FromSlash(components))
	reader := &valueReader{dir: dir, packages: map[string][]*source.File{}}
	var specs []*apiextensionsv1.CustomResourceDefinitionSpec
	for _, file := range reader.filesIn(folder) {
		if file.Err != nil {
			return "", file.Err
		}
		for _, function := range file.Functions() {
			spec, err := valueScope{valueReader: reader, file: file, function: function}.definedKind()
			if err != nil {
				return "", err
			}
			if spec != nil {
				specs = append(specs, spec)
			}
		}
	}
	for _, kind := range requiredKinds {
		if !slices.ContainsFunc(specs, func(spec *apiextensionsv1.CustomResourceDefinitionSpec) bool { return servesV1(spec, kind) }) {
			return "", fmt.Errorf("%s: expected a function that defines the kind %s of kubevirt.io/v1, found none among %d CRDs", folder, kind, len(specs))
		}
	}
	return manifestOf(specs), nil
}

func servesV1(spec *apiextensionsv1.CustomResourceDefinitionSpec, kind string) bool {
	isV1 := func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Name == "v1" && v.Served }
	return spec.Group == "kubevirt.io" && spec.Names.Kind == kind && slices.ContainsFunc(spec.Versions, isV1)
}

// manifestOf returns a stream of JSON objects, which is much faster to parse than YAML.
func manifestOf(specs []*apiextensionsv1.CustomResourceDefinitionSpec) string {
	var manifest strings.Builder
	for _, spec := range specs {
		text, _ := json.Marshal(map[string]any{ // the spec was decoded from JSON
			"apiVersion": apiextensionsv1.SchemeGroupVersion.String(), "kind": "CustomResourceDefinition",
			"metadata": map[string]any{"name": spec.Names.Plural + "." + spec.Group}, "spec": spec,
		})
		manifest.Write(text)
		manifest.WriteString("\n")
	}
	return manifest.String()
}

// definedKind returns the spec of the CRD that the function defines, or nil if it defines none. Such a function has one
// literal for the spec. It may pass subresources for all versions to a helper, and another helper adds the schema.
func (s valueScope) definedKind() (*apiextensionsv1.CustomResourceDefinitionSpec, error) {
	literals := s.literalsOf("CustomResourceDefinitionSpec")
	if len(literals) == 0 {
		return nil, nil
	}
	if err := s.checkUnchanged(literals); err != nil {
		return nil, err
	}
	spec := new(apiextensionsv1.CustomResourceDefinitionSpec)
	if err := s.decode(literals[0], spec); err != nil {
		return nil, err
	}
	var subresources *apiextensionsv1.CustomResourceSubresources
	for _, literal := range s.literalsOf("CustomResourceSubresources") {
		if literals[0].Pos() <= literal.Pos() && literal.End() <= literals[0].End() {
			continue
		}
		if err := s.decode(literal, &subresources); err != nil {
			return nil, err
		}
	}
	schema, err := s.schemaOf(spec.Names.Singular)
	if err != nil {
		return nil, err
	}
	for i := range spec.Versions {
		spec.Versions[i].Schema = schema
		if subresources != nil {
			spec.Versions[i].Subresources = subresources
		}
	}
	return spec, nil
}

func (s valueScope) literalsOf(typeName string) []*ast.CompositeLit {
	return slices.DeleteFunc(source.Nodes[*ast.CompositeLit](s.function), func(l *ast.CompositeLit) bool { return source.Name(l.Type) != typeName })
}

// checkUnchanged refuses a function whose result may differ from its literal, because a wrong CRD would give wrong verdicts.
func (s valueScope) checkUnchanged(specs []*ast.CompositeLit) error {
	if len(specs) > 1 {
		return fmt.Errorf("%s: expected one CRD in the function %s, found %d", s.position(specs[1]), s.function.Name, len(specs))
	}
	for _, assignment := range source.Nodes[*ast.AssignStmt](s.function) {
		if target := types.ExprString(assignment.Lhs[0]); strings.Contains(target, ".Spec.") {
			return fmt.Errorf("%s: expected one literal with the whole spec of the CRD, found an assignment to %s", s.position(assignment), target)
		}
	}
	return nil
}

// decode stores the value of a literal in a struct of the same type. The names of its fields differ from those in JSON
// only in case, which the decoder ignores.
func (s valueScope) decode(literal *ast.CompositeLit, into any) error {
	value, err := s.value(literal)
	if err != nil {
		return err
	}
	text, _ := json.Marshal(value) // maps, lists and scalars can always be encoded
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("%s: expected a %s: %w", s.position(literal), source.Name(literal.Type), err)
	}
	return nil
}
