//go:build windows

package replaytest

import (
	"context"
	"log/slog"
	"net/http"
	"testing"
)

// The simulation does not run on Windows. This file lets a package that has such a test compile there, so that its other
// tests can run.

const unsupported = `replaytest: expected Linux or macOS, found Windows: run this test in WSL, or skip it if runtime.GOOS is "windows"`

// Env connects a controller to the simulated cluster. No controller gets one on Windows.
type Env struct{ connection }

// connection has the methods that Env has on other systems.
type connection interface {
	Args() []string
	Call(ctx context.Context, system, op string, args ...string) ([]byte, error)
	Lease() (namespace, name string)
	LogHandler() slog.Handler
	Note(source, op, key, text string)
	Print(output []byte)
	Process() string
	Restarted() bool
	Systems() http.RoundTripper
	Transport() http.RoundTripper
}

// Run fails the test on Windows.
func Run(t *testing.T, dir string, schedules int, start func(ctx context.Context, env *Env) error) {
	t.Helper()
	t.Fatal(unsupported)
}

// Spec returns the body of a spec that fails on Windows.
func Spec(t testing.TB, dir string, schedules int, start func(ctx context.Context, env *Env) error) func(context.Context) {
	return func(context.Context) { t.Fatal(unsupported) }
}

// Handle has no effect on Windows.
func Handle[P, H any](application string, start func(pod P) H) {}
