package setting

import "github.com/vmreplay/vmreplay/sim/internal/engine"

// A Grant is a permission that a role gives to a ServiceAccount.
type Grant struct {
	User       string
	Role       string // "ClusterRole manager" or "Role system/leader-election"
	Permission engine.Permission
	// Used reports that the permission allowed a request, or that the user granted it to others by
	// writing a role or binding.
	Used bool
}
