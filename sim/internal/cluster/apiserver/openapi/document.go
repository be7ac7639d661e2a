package openapi

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

var apiInfo = object{"title": "Kubernetes", "version": "v1.37.2"}

// Root returns the index of the documents, whose keys are paths such as "apis/apps/v1". Each URL
// includes a hash, because clients cache a document until its URL changes.
func Root(documents map[string][]byte) []byte {
	paths := object{}
	for path, document := range documents {
		paths[path] = object{"serverRelativeURL": fmt.Sprintf("/openapi/v3/%s?hash=%X", path, sha256.Sum256(document))}
	}
	return kind.Marshal(object{"paths": paths})
}

// Document returns the OpenAPI v3 document of the group version served at path.
func Document(path string, kinds []kind.Resource) ([]byte, error) {
	types, paths := schemas{}, object{}
	for i := range kinds {
		r := &kinds[i]
		if r.OpenAPI == nil {
			paths[pathOf(path, r)] = types.operations(r)
			continue
		}
		document, err := r.OpenAPI()
		if err != nil {
			return nil, fmt.Errorf("describing %s: %w", r.Kind, err)
		}
		var own struct {
			Paths      object
			Components struct{ Schemas schemas }
		}
		if err := json.Unmarshal(kind.Marshal(document), &own); err != nil {
			return nil, fmt.Errorf("describing %s: %w", r.Kind, err)
		}
		maps.Copy(types, own.Components.Schemas)
		maps.Copy(paths, own.Paths)
	}
	return kind.Marshal(object{
		"openapi": "3.0.0", "info": apiInfo,
		"paths": paths, "components": object{"schemas": types},
	}), nil
}

func pathOf(version string, r *kind.Resource) string {
	if r.Namespaced {
		version += "/namespaces/{namespace}"
	}
	return "/" + version + "/" + r.Plural + "/{name}"
}

// operations returns the parts of a path item that clients use: the GET response, and the options
// of PATCH.
func (s schemas) operations(r *kind.Resource) object {
	body := object{"type": "object"}
	this := object{"group": r.Group, "version": r.Version, "kind": r.Kind}
	if r.New != nil {
		body = s.of(reflect.TypeOf(r.New()))
		if named, ok := r.New().(namer); ok {
			s[named.OpenAPIModelName()].(object)["x-kubernetes-group-version-kind"] = []any{this}
		}
	}
	var options []any
	for _, name := range []string{"dryRun", "fieldManager", "fieldValidation", "force"} {
		options = append(options, object{"name": name, "in": "query", "schema": object{"type": "string", "uniqueItems": true}})
	}
	answers := object{"200": object{"description": http.StatusText(http.StatusOK), "content": object{"application/json": object{"schema": body}}}}
	return object{
		"get":   object{"responses": answers, "x-kubernetes-action": "get", "x-kubernetes-group-version-kind": this},
		"patch": object{"responses": answers, "x-kubernetes-action": "patch", "x-kubernetes-group-version-kind": this, "parameters": options},
	}
}
