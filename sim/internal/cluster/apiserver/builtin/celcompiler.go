package builtin

import (
	"sync"
	_ "unsafe" // for go:linkname

	"k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// Kubernetes validates the expressions of admission policies and webhooks with a compiler that it creates once. The first
// release that a process emulates would thus decide which CEL functions all others accept.

//go:linkname sharedCompiler k8s.io/kubernetes/pkg/apis/admissionregistration/validation.lazyStrictStatelessCELCompiler
var sharedCompiler cel.Compiler

//go:linkname sharedCompilerOnce k8s.io/kubernetes/pkg/apis/admissionregistration/validation.lazyStrictStatelessCELCompilerInit
var sharedCompilerOnce sync.Once

func init() { sharedCompilerOnce.Do(func() { sharedCompiler = &releaseCompiler{} }) }

// A releaseCompiler compiles in the CEL environment of the calling goroutine's release.
type releaseCompiler struct {
	byMinor sync.Map // the minor compatibility version -> cel.Compiler
}

// CompileCELExpression implements cel.Compiler.
func (c *releaseCompiler) CompileCELExpression(e cel.ExpressionAccessor, variables cel.OptionalVariableDeclarations, mode environment.Type) cel.CompilationResult {
	version := environment.DefaultCompatibilityVersion()
	compiler, known := c.byMinor.Load(version.Minor())
	if !known {
		compiler = cel.NewCompiler(environment.MustBaseEnvSet(version))
		c.byMinor.Store(version.Minor(), compiler)
	}
	return compiler.(cel.Compiler).CompileCELExpression(e, variables, mode)
}
