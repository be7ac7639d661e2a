//go:build !go1.25

package replaytest

// Virtual time needs testing/synctest, which was added in Go 1.25.
var _ = this_package_needs_Go_1_25_or_later
