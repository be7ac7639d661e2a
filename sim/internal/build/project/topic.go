package project

import (
	"encoding/json"
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Topic returns the description of the file for vmreplay explain.
func Topic(cat scenario.Catalog) scenario.Topic {
	return scenario.Topic{
		Name: Name, Family: "file",
		Text:   `This file holds what commands would otherwise need flags for. Commands find it from any folder of the project, also as vmreplay.yml. Flags override it, and its paths are relative to its folder. Keys that a scenario can also have under given apply to all scenarios; the entries of a scenario take precedence. A controller of type tree runs the tree listed here; if there are several, --tree selects one by name.`,
		Fields: declaration(cat).Fields[2:], // skips apiVersion and kind
		Example: `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - name: widgets
    package: ./cmd
    main:
      args: [--leader-elect]
crds: [config/crd]
scenarios: [vmreplay/scenarios]
systems:
  - {host: cloud.example, routes: [{get: /v1/quota, answer: {instances: 10}}]}`,
	}
}

// JSONSchema returns the schema of the file, for editors.
func JSONSchema(cat scenario.Catalog) []byte {
	root := syntax.Schema{"$schema": "http://json-schema.org/draft-07/schema#", "title": Name + " " + scenario.APIVersion}
	maps.Copy(root, declaration(cat).Schema())
	text, err := json.MarshalIndent(root, "", "  ")
	if err != nil {
		panic("cannot encode the schema as JSON: " + err.Error())
	}
	return append(text, '\n')
}

// declaration returns the fields of the file without reading one.
func declaration(cat scenario.Catalog) syntax.Mapping {
	d := &document{Reader: &syntax.Reader{Scope: syntax.NewScope(cat)}}
	return d.file(&File{})
}
