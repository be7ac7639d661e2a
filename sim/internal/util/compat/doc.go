// Package compat checks that what a release published keeps working: its exported Go API,
// its commands and flags, the files that it wrote, and the hashes of its built-in scenarios.
//
// Each release has a directory under fixtures/releases with text listings and a corpus. The
// tests of this package compare the checkout with all of them; the commands and flags are
// compared by a test of sim/cmd/vmreplay. docs/contributing/compatibility.md describes the files and how to
// record a new release.
package compat
