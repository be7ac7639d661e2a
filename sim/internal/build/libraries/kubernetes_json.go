package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var kubernetesJSON = &patch.Patch{
	Name:      "kubernetes-json",
	Purpose:   "makes the JSON decoder of Kubernetes use the cache of decoded documents",
	Necessity: patch.SavesTime,
	Needs:     "json-cache",
	Module:    "sigs.k8s.io/json",
	Edits: []patch.SourceEdit{
		patch.Func("json.go", "UnmarshalCaseSensitivePreserveInts").Rename("unmarshalUncached"),
	},
	Adds: map[string]string{
		"vmreplay_json.go": `package json

import _ "unsafe" // for go:linkname

//go:linkname cachedDecode encoding/json.cachedDecode
func cachedDecode(data []byte, into interface{}, decoderID int, decode func([]byte, interface{}) error) error

func UnmarshalCaseSensitivePreserveInts(data []byte, v interface{}) error {
	return cachedDecode(data, v, 1, unmarshalUncached)
}
`,
	},
}
