// Package placeholders invents the values that a repository leaves to its users: those of variables in manifests, and of
// the keys of Secrets. It also replaces generated certificates and keys. Each value is the same in every run.
package placeholders
