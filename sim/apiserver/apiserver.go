// Package apiserver provides the simulated kube-apiserver to Go tests. A client reaches it through Server.Transport, and
// package fake routes a fake clientset to it.
//
// The types are aliases. The comment of their package says how the server differs from a real one:
//
//	go doc github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver
package apiserver

import "github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"

type (
	// A Server is a simulated kube-apiserver. It is not safe for concurrent use, except through Transport.
	Server = apiserver.Server
	// Options configure a Server. The zero value serves the built-in kinds.
	Options = apiserver.Options
	// A Resource describes one kind of object. Builtin and crd.Load return them.
	Resource = apiserver.Resource
)

// New returns an empty server.
func New(o Options) *Server { return apiserver.New(o) }

// Builtin returns the kinds that every cluster has.
func Builtin() []Resource { return apiserver.Builtin() }
