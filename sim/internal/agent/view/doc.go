// Package view isolates a process with Linux's namespaces. The process and its programs find the host's files at the usual paths,
// but write to private copies.
package view
