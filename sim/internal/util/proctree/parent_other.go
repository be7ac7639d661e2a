//go:build !linux

package proctree

import "syscall"

func diesWithParent() *syscall.SysProcAttr { return nil }
