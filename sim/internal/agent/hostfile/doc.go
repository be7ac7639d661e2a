// Package hostfile works on the host's files with package syscall, because the patched package os redirects a pod's paths.
// Its functions may run before any package is initialized.
package hostfile
