//go:build !linux

package network

// openTaps returns none, because only Linux has network namespaces.
func openTaps([]string) []tap { return nil }
