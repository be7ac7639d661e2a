package ipc

import (
	"os"
	"runtime"
	"syscall"
)

// The file descriptors of the pipes that a child inherits.
const (
	fdFromParent = 3
	fdToParent   = 4
)

// ConnectToParent opens the pipes that a child inherits, and ties the child's life to that of its parent.
func ConnectToParent() *Wire {
	if runtime.GOOS != "linux" {
		go watchParent()
	}
	// A program that the controller starts must not keep the pipes open.
	syscall.CloseOnExec(fdFromParent)
	syscall.CloseOnExec(fdToParent)
	return WireOverPipes(os.NewFile(fdFromParent, "from parent"), os.NewFile(fdToParent, "to parent"))
}
