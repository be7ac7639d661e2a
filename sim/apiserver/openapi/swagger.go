package openapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	openapiv2 "github.com/google/gnostic-models/openapiv2"
	"google.golang.org/protobuf/proto"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// Swagger gives the documents of OpenAPI v3, by their path, as the one of v2, which
// older clients ask for: in JSON, and in protobuf, as client-go wants it.
func Swagger(documents map[string][]byte) (text, binary []byte, err error) {
	definitions, paths := object{}, object{}
	for _, path := range slices.Sorted(maps.Keys(documents)) {
		if path == "" {
			continue // the list of the others
		}
		var document struct {
			Paths      map[string]map[string]any
			Components struct{ Schemas map[string]object }
		}
		if err := json.Unmarshal(documents[path], &document); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", path, err)
		}
		for name, schema := range document.Components.Schemas {
			definitions[name] = toV2Schema(schema)
		}
		for path, methods := range document.Paths {
			paths[path] = toV2Operations(methods)
		}
	}
	text = kind.Marshal(object{"swagger": "2.0", "info": apiInfo, "paths": paths, "definitions": definitions})
	parsed, err := openapiv2.ParseDocument(text)
	if err != nil {
		return nil, nil, err
	}
	binary, err = proto.Marshal(parsed)
	return text, binary, err
}

// older says a schema in the words that v2 has, and leaves out what kubectl cannot read
// there, as a kube-apiserver does.
func toV2Schema(schema object) object {
	found := object{}
	for key, value := range schema {
		of, _ := value.(object)
		switch {
		case of != nil && (key == "items" || key == "additionalProperties"):
			value = toV2Schema(of)
		case key == "properties":
			properties := object{}
			for name, property := range of {
				properties[name] = toV2Schema(property.(object))
			}
			value = properties
		case key == "$ref":
			value = strings.Replace(value.(string), "#/components/schemas/", "#/definitions/", 1)
		case key == "allOf": // a reference with words beside it
			if only, ok := value.([]any)[0].(object); ok && only["$ref"] != nil {
				maps.Copy(found, toV2Schema(only))
			}
		}
		found[key] = value
	}
	unknown := []string{"nullable", "allOf", "anyOf", "oneOf", "not"}
	if schema["nullable"] == true || schema["x-kubernetes-preserve-unknown-fields"] == true {
		unknown = append(unknown, "type", "items", "properties")
	}
	for _, key := range unknown {
		delete(found, key)
	}
	return found
}

// olderOperations keep what clients look up in them: the kind, and the options.
func toV2Operations(methods map[string]any) object {
	found := object{}
	for method, value := range methods {
		operation, ok := value.(object)
		if !ok {
			continue // the parameters of the path
		}
		options := []any{}
		given, _ := operation["parameters"].([]any)
		for _, p := range given {
			if p := p.(object); p["in"] == "query" {
				options = append(options, object{"name": p["name"], "in": "query", "type": p["schema"].(object)["type"], "uniqueItems": true})
			}
		}
		kept := object{"responses": object{"200": object{"description": "OK"}}, "parameters": options}
		for _, key := range []string{"x-kubernetes-action", "x-kubernetes-group-version-kind"} {
			if operation[key] != nil {
				kept[key] = operation[key]
			}
		}
		found[method] = kept
	}
	return found
}
