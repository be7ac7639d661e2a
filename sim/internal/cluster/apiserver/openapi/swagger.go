package openapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	openapiv2 "github.com/google/gnostic-models/openapiv2"
	"google.golang.org/protobuf/proto"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// Swagger merges the OpenAPI v3 documents, keyed by path, into the single v2 document that older
// clients request. It returns JSON, and the protobuf that client-go uses.
func Swagger(documents map[string][]byte) (text, binary []byte, err error) {
	definitions, paths := object{}, object{}
	for _, path := range slices.Sorted(maps.Keys(documents)) {
		if path == "" {
			continue // skip the index, which only lists the other documents
		}
		var document struct {
			Paths      map[string]map[string]any
			Components struct{ Schemas map[string]object }
		}
		if err := json.Unmarshal(documents[path], &document); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", path, err)
		}
		for name, schema := range document.Components.Schemas {
			if schema["oneOf"] != nil && schema["type"] == nil { // in v2, an IntOrString or a Quantity is a string
				schema["type"] = "string"
			}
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

// toV2Schema converts a schema to OpenAPI v2. Like kube-apiserver, it omits what kubectl cannot
// read in v2.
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
		case key == "allOf": // in v3, a $ref is wrapped in allOf so that it can have a description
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

// toV2Operations converts operations, keeping only what clients use: the kind and the query
// parameters.
func toV2Operations(methods map[string]any) object {
	found := object{}
	for method, value := range methods {
		operation, ok := value.(object)
		if !ok {
			continue // the path's parameters, not an operation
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
