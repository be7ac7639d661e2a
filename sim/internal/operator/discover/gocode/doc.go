// Package gocode reads what the Go source of a repository declares: the imports of its packages, the flags, subcommands
// and variables of a program, its custom kinds, and the code that removes a finalizer.
package gocode
