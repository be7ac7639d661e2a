// Package objects parses the Kubernetes objects of a repository, matches them with their CRDs, and validates them as the
// API server would.
package objects
