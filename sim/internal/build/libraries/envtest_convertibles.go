package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// For each type of the scheme, envtest scans the whole scheme for other versions. It uses only the results for its CRDs.
var envtestConvertibles = &patch.Patch{
	Name:      "envtest-convertibles",
	Purpose:   "looks for conversions only among the kinds of the CRDs that envtest installs",
	Necessity: patch.SavesTime,
	Audience:  patch.OnlySuites,
	Module:    controllerRuntime,
	Package:   "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/envtest/crd.go", "modifyConversionWebhooks").Statement("for gvk := range").Prepend(`
			if !vmreplayDefines(crds, gvk.Group, gvk.Kind) {
				continue
			}`),
	},
	Adds: map[string]string{
		"pkg/envtest/vmreplay_convertibles.go": `package envtest

import apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

func vmreplayDefines(crds []*apiextensionsv1.CustomResourceDefinition, group, kind string) bool {
	for _, crd := range crds {
		if crd.Spec.Group == group && crd.Spec.Names.Kind == kind {
			return true
		}
	}
	return false
}
`,
	},
}
