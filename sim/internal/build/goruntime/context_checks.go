package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var contextChecks = &patch.Patch{
	Name:      "context-checks",
	Purpose:   "lets a context expire in a control run while a goroutine computes, and only asks it for its error",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("context/context.go", "cancelCtx.Err").Prepend(`
			if vmreplayOnErr != nil {
				vmreplayOnErr()
			}`),
	},
	Adds: added("context/vmreplay.go"),
}
