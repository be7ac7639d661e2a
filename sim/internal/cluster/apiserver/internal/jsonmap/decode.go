package jsonmap

import (
	"encoding/json"

	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
)

// DecodeYAML is like Decode, for YAML.
func DecodeYAML(data []byte) (map[string]any, error) {
	if json.Valid(data) { // most clients send JSON, which is much faster to parse
		return Decode(data)
	}
	converted, err := yaml.YAMLToJSON(data)
	if err != nil {
		return nil, apireply.BadRequest("error decoding YAML: %v", err)
	}
	return Decode(converted)
}

// Decode decodes a JSON object. The error is a 400.
func Decode(body []byte) (map[string]any, error) {
	var object map[string]any
	if err := utiljson.Unmarshal(body, &object); err != nil {
		return nil, apireply.BadRequest("error decoding the body as JSON: %v", err)
	}
	if object == nil { // treat "null" as an empty object
		object = map[string]any{}
	}
	return object, nil
}
