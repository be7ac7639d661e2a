package libraries

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// The JSON of a schema is scanned again at each level of its arrays, in the request and in the response. A client keeps
// JSON if its user has chosen a format or can see the bodies.
var envtestCRDProtobuf = &patch.Patch{
	Name:      "envtest-crd-protobuf",
	Purpose:   "lets the runs of a search install their CRDs as protobuf",
	Necessity: patch.SavesTime,
	Audience:  patch.OnlySuites,
	Module:    controllerRuntime,
	Package:   "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/envtest/crd.go", "CreateCRDs").Replace(`client.New(config,`, `client.New(vmreplayConfigForCRDs(config),`),
	},
	Adds: map[string]string{
		"pkg/envtest/vmreplay_crd_protobuf.go": `package envtest

import "k8s.io/client-go/rest"

var vmreplayCRDsAsProtobuf bool

func vmreplayConfigForCRDs(config *rest.Config) *rest.Config {
	if !vmreplayCRDsAsProtobuf || config == nil {
		return config
	}
	if config.ContentType != "" || config.AcceptContentTypes != "" || config.Transport != nil || config.WrapTransport != nil {
		return config
	}
	changed := *config
	changed.ContentType = "application/vnd.kubernetes.protobuf"
	return &changed
}
`,
	},
}
