package kubevirtcheckout

import (
	"fmt"
	"go/ast"
	"path/filepath"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// schemasVariable is the generated map from the singular name of each kind to its schema in YAML.
const schemasVariable = "CRDsValidation"

// parsedSchemas caches the schemas, because diff reads two revisions, and most commands read a revision several times.
var parsedSchemas memo.Memo[memo.Hash, *apiextensionsv1.CustomResourceValidation]

// schemaOf returns the schema of a kind, which the caller must not modify.
func (s valueScope) schemaOf(singular string) (*apiextensionsv1.CustomResourceValidation, error) {
	folder := filepath.Dir(s.file.Path)
	if s.schemas == nil {
		value, _ := s.declared(s.filesIn(folder), ast.NewIdent(schemasVariable)) // the error below says more
		s.schemas, _ = value.(map[string]any)
	}
	text, has := s.schemas[singular].(string)
	if !has {
		return nil, fmt.Errorf("%s: expected a schema for %q in the map %s, found none: run make generate", folder, singular, schemasVariable)
	}
	schema, err := parsedSchemas.Get(memo.Text([]byte(text)), func() (*apiextensionsv1.CustomResourceValidation, error) { return parseSchema(text) })
	if err != nil {
		return nil, fmt.Errorf("%s: expected a schema for %q in the map %s: %w", folder, singular, schemasVariable, err)
	}
	return schema, nil
}

func parseSchema(text string) (*apiextensionsv1.CustomResourceValidation, error) {
	schema := new(apiextensionsv1.CustomResourceValidation)
	if err := yaml.Unmarshal([]byte(text), schema); err != nil {
		return nil, err
	}
	dropDescriptions(schema.OpenAPIV3Schema)
	return schema, nil
}

// dropDescriptions removes most of a schema's bytes. Every run would pay for them, because virt-controller lists all CRDs.
func dropDescriptions(schema *apiextensionsv1.JSONSchemaProps) {
	if schema == nil {
		return
	}
	schema.Description = ""
	for name, property := range schema.Properties {
		dropDescriptions(&property)
		schema.Properties[name] = property
	}
	if schema.Items != nil {
		dropDescriptions(schema.Items.Schema)
	}
	if schema.AdditionalProperties != nil {
		dropDescriptions(schema.AdditionalProperties.Schema)
	}
}
