// Package pod runs a program's own main function, or a whole test suite, as in a pod: with its own environment and files, and
// with the programs that it starts kept apart from the host.
package pod
