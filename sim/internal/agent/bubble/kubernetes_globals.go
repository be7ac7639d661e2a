package bubble

import _ "unsafe" // for go:linkname

// The variables below are linked to globals of Kubernetes packages, which are created outside any
// bubble. If the program does not link such a package, or its version lacks the global, the
// variable is an ordinary unused one.

// neverExitWatch is the channel that informers without a resync period select on instead of a
// timer, up to client-go 0.34. It is never closed, and waiting on it stops virtual time. A nil
// channel also blocks forever, but lets time advance.
//
//go:linkname neverExitWatch k8s.io/client-go/tools/cache.neverExitWatch
var neverExitWatch <-chan struct{}

// neverStop is apimachinery's stop channel for loops that run forever.
//
//go:linkname neverStop k8s.io/apimachinery/pkg/util/wait.NeverStop
var neverStop <-chan struct{}

// errorHandlers are apimachinery's handlers of unhandled errors. The first logs the error. The
// second sleeps until a millisecond after the process's previous error, which may have been late in
// an earlier run.
//
//go:linkname errorHandlers k8s.io/apimachinery/pkg/util/runtime.ErrorHandlers
var errorHandlers []func()

// resetKubernetesGlobals lets virtual time advance while goroutines wait on these channels, and
// removes the error handler that carries state from one run to the next.
func resetKubernetesGlobals() {
	neverExitWatch, neverStop = nil, nil
	errorHandlers = errorHandlers[:min(len(errorHandlers), 1)]
}
