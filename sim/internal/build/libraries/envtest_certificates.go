package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var envtestCertificates = &patch.Patch{
	Name:       "envtest-certificates",
	Purpose:    "makes envtest's certificates valid for a started program, whose clock is not the suite's",
	Necessity:  patch.AddsCapability,
	Capability: capability.Certificates,
	Audience:   patch.OnlySuites,
	Module:     controllerRuntime,
	Package:    "pkg/envtest",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/internal/testing/certs/tinyca.go", "NewTinyCA").Statement("caCert, err :=").Before(`vmreplayBackdate(&caCfg)`),
		patch.Func("pkg/internal/testing/certs/tinyca.go", "TinyCA.makeCert").
			Replace(`NotBefore: now`, `NotBefore: now.Add(-vmreplayMargin)`),
		patch.Func("pkg/internal/testing/certs/tinyca.go", "TinyCA.makeCert").
			Replace(`NotAfter: now`, `NotAfter: now.Add(vmreplayMargin)`),
	},
	Adds: map[string]string{
		"pkg/internal/testing/certs/vmreplay_tinyca.go": `package certs

import (
	"reflect"
	"time"
)

var vmreplayMargin time.Duration

func vmreplayBackdate(config interface{}) {
	if field := reflect.ValueOf(config).Elem().FieldByName("NotBefore"); field.IsValid() {
		field.Set(reflect.ValueOf(time.Now().Add(-vmreplayMargin)))
	}
}
`,
	},
}
