// Package compat checks that what a release published keeps working: its exported Go API,
// its commands and flags, the files that it wrote, and the hashes of its built-in scenarios.
// It also checks that the API gains only reviewed names, because the next release makes them permanent.
//
// Each release has a directory under fixtures/releases with text listings and a corpus. The
// tests of this package compare the checkout with all of them; the commands and flags are
// compared by a test of sim/cmd/vmreplay. docs/contributing/compatibility.md describes the checks,
// and docs/contributing/compatibility.md#making-a-release how to record a new release.
package compat
