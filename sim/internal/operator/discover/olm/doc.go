// Package olm derives the objects that the Operator Lifecycle Manager creates for a bundle.
package olm
