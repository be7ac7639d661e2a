// Package testcmd has the flags and the output of vmreplay test, and of what other commands do with its findings and traces.
package testcmd
