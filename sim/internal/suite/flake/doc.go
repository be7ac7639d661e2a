// Package flake implements vmreplay reproduce for the log of a failed test. Choose finds that test in the checkout, and
// Reproduce builds its suite and searches for a schedule under which it fails in the same way.
package flake
