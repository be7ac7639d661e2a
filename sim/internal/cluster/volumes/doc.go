// Package volumes fakes storage drivers, which provision, expand and delete volumes, and the controllers that protect claims
// and volumes in use. Binding is done by Kubernetes' own controller, in package controllers.
//
// One fake driver serves all classes. With WaitForFirstConsumer, it provisions the volume in the zone of the pod's
// node.
package volumes
