package agent

import (
	"context"
	"net/http"
	"strings"
)

// A Program is one process under test. It builds a controller from env and runs it until ctx is
// done. It must not leak goroutines.
type Program func(ctx context.Context, env *Env) error

// Env is a process's connection to the simulation. It replaces the network.
type Env struct {
	name      string
	args      []string
	host      Host
	restarted bool
}

// A Host is the backend that handles an Env's requests, calls and log lines: a bubble, or
// another runner of programs.
type Host interface {
	Transport() http.RoundTripper
	Call(ctx context.Context, system, op string, args []string) ([]byte, error)
	Note(source, op, key, text string)
}

// NewEnv returns the Env of a process that runs in real time, outside a bubble. The process
// does not wait for an Engine unless h makes it wait. restarted says that a process of this name
// ran before.
func NewEnv(process string, args []string, restarted bool, h Host) *Env {
	return &Env{name: process, args: args, host: h, restarted: restarted}
}

// HostOf returns the Host of an Env. It is no method, because users see those.
func HostOf(e *Env) Host { return e.host }

// Process returns the name of the process, such as "widget-controller".
func (e *Env) Process() string { return e.name }

// Args returns the arguments of the Start action.
func (e *Env) Args() []string { return e.args }

// LeaseArg begins the argument of a Start action that names the Lease.
const LeaseArg = "--lease="

// Lease returns the Lease that the scenario's replicas use for leader election. A real controller
// that replaces a built-in model must use the same Lease. The name is empty if there is no election
// and all replicas are active.
func (e *Env) Lease() (namespace, name string) {
	for _, arg := range e.args {
		if key, ok := strings.CutPrefix(arg, LeaseArg); ok {
			namespace, name, _ = strings.Cut(key, "/")
		}
	}
	return namespace, name
}

// Restarted reports whether the process ran before in this run. The first start represents a
// long-running process, so it should do at once any work that a controller normally delays after
// startup.
func (e *Env) Restarted() bool { return e.restarted }

// Transport returns the RoundTripper for requests to the simulated API server. Set it in the
// controller's rest.Config.
func (e *Env) Transport() http.RoundTripper { return e.host.Transport() }

// Systems returns the RoundTripper for HTTP requests to external systems, whose answers come from
// the scenario. Set it in the http.Client of a cloud SDK, for example.
func (e *Env) Systems() http.RoundTripper { return externalTransport{e.host.Transport()} }

// Call calls an external system, such as a database, and waits for the answer.
func (e *Env) Call(ctx context.Context, system, op string, args ...string) ([]byte, error) {
	return e.host.Call(ctx, system, op, args)
}

// Note records a log line or queue operation in the trace without waiting. source is a queue's name
// or "log", op is the operation, and key is the queue key that it concerns.
func (e *Env) Note(source, op, key, text string) {
	e.host.Note(source, op, key, text)
}
