//go:build !linux

package execute

import "syscall"

// isolatedProcess returns nil, because only Linux has network namespaces.
func isolatedProcess() *syscall.SysProcAttr { return nil }
