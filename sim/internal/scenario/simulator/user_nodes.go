package simulator

import "time"

// Now returns the virtual wall-clock time.
func (u user) Now() time.Time { return u.gate().Wall() }

// SetConnected cuts or restores a node's connection to the API server.
func (u user) SetConnected(node string, connected bool) { u.cluster.SetConnected(node, connected) }

// DisconnectedFor returns how long a node's connection has been cut, or 0.
func (u user) DisconnectedFor(node string) time.Duration { return u.cluster.DisconnectedFor(node) }
