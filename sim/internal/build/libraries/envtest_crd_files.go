package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var envtestCRDFiles = &patch.Patch{
	Name:      "envtest-crd-files",
	Purpose:   "lets a cache decode the files of CRDs",
	Necessity: patch.SavesTime,
	Audience:  patch.OnlySuites,
	Module:    controllerRuntime,
	Package:   "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/envtest/crd.go", "readCRDs").
			Replace(`yaml.Unmarshal(doc, crd)`, `vmreplayDecodeCRD(doc, crd, func() error { return yaml.Unmarshal(doc, crd) })`),
	},
	Adds: map[string]string{
		"pkg/envtest/vmreplay_crd.go": `package envtest

var vmreplayDecode func(document []byte, crd interface{}, decode func() error) error

func vmreplayDecodeCRD(document []byte, crd interface{}, decode func() error) error {
	if vmreplayDecode == nil {
		return decode()
	}
	return vmreplayDecode(document, crd, decode)
}
`,
	},
}
