// Package cli holds what all commands share: the App of one invocation, with its streams, signals, record and exit code, and
// the flags that several commands take.
package cli
