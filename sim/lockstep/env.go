package lockstep

import (
	"context"
	"net/http"
	"strings"
)

// A Program is one process under test: it builds a controller from env and runs
// it until ctx ends. It must leave no goroutine behind.
type Program func(ctx context.Context, env *Env) error

// Env is what a process has instead of a network.
type Env struct {
	name  string
	args  []string
	host  Host
	again bool
}

// A Host is what a process talks to through its Env: the bubble that it lives in,
// or whatever runs programs without one.
type Host interface {
	Transport() http.RoundTripper
	Call(ctx context.Context, system, op string, args []string) ([]byte, error)
	Note(source, op, key, text string)
}

// NewEnv is the environment of a process outside of any bubble: nothing that the
// process does waits for an Engine, unless h makes it wait. A process of that name
// that ran before makes it a restarted one.
func NewEnv(process string, args []string, restarted bool, h Host) *Env {
	return &Env{name: process, args: args, host: h, again: restarted}
}

// Process is the name of the process: "widget-controller".
func (e *Env) Process() string { return e.name }

// Args are the arguments of the Start action.
func (e *Env) Args() []string { return e.args }

const leaseArg = "--lease="

// Lease is the one by which the scenario of a model has its replicas elect a leader. A binding that
// plays that model does the same. The name is empty if they all work.
func (e *Env) Lease() (namespace, name string) {
	for _, arg := range e.args {
		if key, ok := strings.CutPrefix(arg, leaseArg); ok {
			namespace, name, _ = strings.Cut(key, "/")
		}
	}
	return namespace, name
}

// Restarted says that the process ran before in this run. The first one stands for
// a process that has run for long: what a controller does only a while after its
// start is then done at once.
func (e *Env) Restarted() bool { return e.again }

// Transport sends requests to the simulated API server; set it in the
// controller's rest.Config.
func (e *Env) Transport() http.RoundTripper { return e.host.Transport() }

// Systems sends HTTP requests to others than the API server: what they answer is up to
// the story. Set it in the http.Client of a cloud's library, say.
func (e *Env) Systems() http.RoundTripper { return systems{e.host.Transport()} }

// Call asks a system that is not Kubernetes, such as an external database, and
// waits for the answer.
func (e *Env) Call(ctx context.Context, system, op string, args ...string) ([]byte, error) {
	return e.host.Call(ctx, system, op, args)
}

// Note tells the engine what the process does, without waiting: source is a
// queue's name or "log", op what happened there, key what it happened to.
func (e *Env) Note(source, op, key, text string) {
	e.host.Note(source, op, key, text)
}
