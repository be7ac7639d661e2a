// Package grant holds the type that the API server and the result of a run share. Package simrun cannot hold the type,
// because the API server does not depend on scenarios.
package setting

import "github.com/vmreplay/vmreplay/sim/engine"

// A Grant is a permission that a role gives to a ServiceAccount.
type Grant struct {
	User       string
	Role       string // "ClusterRole manager" or "Role system/leader-election"
	Permission engine.Permission
	// Used reports that the permission allowed a request, or that the user granted it to others by
	// writing a role or binding.
	Used bool
}
