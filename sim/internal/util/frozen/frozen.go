// Package frozen remembers what has been computed from an OpenAPI schema in decoded JSON, such as its hash and
// its encoding. A schema can have megabytes, and all revisions of its CRD in all runs share one copy of it, so a
// function that walks a document skips nearly all its work by asking this package.
package frozen

import (
	"reflect"
	"runtime"
	"sync"
	"weak"
)

// schemaKey is the only key of a map that can be frozen. Testing for it is much cheaper than a lookup in derived.
const schemaKey = "openAPIV3Schema"

// derived holds the results for each frozen map by their type. An entry is removed when its map is freed.
var derived sync.Map // weak.Pointer[byte] -> *sync.Map

// IsSchema reports whether a map is of the form that can be frozen.
func IsSchema(m map[string]any) bool { return len(m) == 1 && m[schemaKey] != nil }

func address(m map[string]any) *byte { return (*byte)(reflect.ValueOf(m).UnsafePointer()) }

// Freeze promises that nothing in the schemas of a CRD will be modified. The CRD need not be valid.
func Freeze(definition map[string]any) {
	spec, _ := definition["spec"].(map[string]any)
	versions, _ := spec["versions"].([]any)
	for _, v := range versions {
		version, _ := v.(map[string]any)
		schema, _ := version["schema"].(map[string]any)
		freeze(schema)
	}
}

func freeze(schema map[string]any) {
	if !IsSchema(schema) {
		return
	}
	key := weak.Make(address(schema))
	if _, known := derived.LoadOrStore(key, new(sync.Map)); !known {
		runtime.AddCleanup(address(schema), func(key weak.Pointer[byte]) { derived.Delete(key) }, key)
	}
}

// Derive returns compute(schema), which is computed once if the schema is frozen. Each function needs a result type
// of its own, and the result must not refer to the map.
func Derive[T any](schema map[string]any, compute func(map[string]any) T) T {
	entry, isFrozen := derived.Load(weak.Make(address(schema)))
	if !isFrozen {
		return compute(schema)
	}
	results := entry.(*sync.Map)
	result, known := results.Load(reflect.TypeFor[T]())
	if !known {
		result, _ = results.LoadOrStore(reflect.TypeFor[T](), compute(schema))
	}
	return result.(T)
}
