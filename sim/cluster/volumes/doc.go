// Package volumes stands for storage drivers, which make, grow and delete volumes, and for the
// controllers that keep claims and volumes while they are in use (kubernetes.md#volumes).
// Kubernetes' own controller binds the two: it is in package controllers.
package volumes
