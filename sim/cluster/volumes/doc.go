// Package volumes (an implementation detail of vmreplay) fakes storage drivers, which provision, expand and delete
// volumes, and the controllers that protect claims and volumes in use (docs/reference/cluster.md#volumes). Binding is
// done by Kubernetes' own controller, in package controllers.
package volumes
