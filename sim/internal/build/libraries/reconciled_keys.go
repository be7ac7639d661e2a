package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

var reconciledKeys = &patch.Patch{
	Name:       "reconciled-keys",
	Purpose:    "lets a control run enqueue each key again that a controller has reconciled, and reports the errors of reconciles",
	Necessity:  patch.AddsCapability,
	Capability: capability.Resync,
	Audience:   patch.SuitesAndSharedPackage,
	Module:     controllerRuntime,
	Package:    "pkg/controller",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/internal/controller/controller.go", "Controller.Reconcile").Prepend(`
			if vmreplayOnReconcile != nil && c.Queue != nil {
				vmreplayOnReconcile(c, req, func() { c.Queue.Add(req) })
			}`),
		patch.Func("pkg/internal/controller/controller.go", "Controller.reconcileHandler").Statement("result, err := c.Reconcile(").After(`
			if vmreplayOnError != nil && err != nil {
				vmreplayOnError(err)
			}`),
	},
	Adds: map[string]string{
		"pkg/internal/controller/vmreplay_controller.go": `package controller

var vmreplayOnReconcile func(controller, key interface{}, enqueue func())

var vmreplayOnError func(err error)
`,
	},
}
