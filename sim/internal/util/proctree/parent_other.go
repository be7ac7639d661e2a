//go:build !linux

package proctree

import "syscall"

// DiesWithParent returns empty attributes, because only Linux can kill a process when its parent ends.
func DiesWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }
