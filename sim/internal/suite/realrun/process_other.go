//go:build !linux

package realrun

import "syscall"

// isolatedProcess returns nil, because only Linux has namespaces.
func isolatedProcess() *syscall.SysProcAttr { return nil }
