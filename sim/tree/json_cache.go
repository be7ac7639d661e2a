package tree

// k8sJSONModule is the module that Kubernetes libraries use to decode JSON.
const k8sJSONModule = "sigs.k8s.io/json"

// k8sJSONEdit makes that module use the patched runtime's decode cache: see
// goroot/added/encoding/json. Without it, decoding is merely slower.
var k8sJSONEdit = dependencyEdit{
	module:  k8sJSONModule,
	file:    "json.go",
	without: "decoding is slower",
	insertions: []insertion{{
		after: "\nfunc UnmarshalCaseSensitivePreserveInts(data []byte, v interface{}) error {\n",
		text:  "\treturn cachedDecode(data, v, 1, unmarshalUncached)\n}\n\nfunc unmarshalUncached(data []byte, v interface{}) error {\n",
	}},
	added: `package json

import _ "unsafe" // for go:linkname

//go:linkname cachedDecode encoding/json.cachedDecode
func cachedDecode(data []byte, into interface{}, decoderID int, decode func([]byte, interface{}) error) error
`,
}
