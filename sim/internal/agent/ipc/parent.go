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
	// fdForPipes is a socket over which a template gets the pipes of its copies. Only a child that may become a template has it.
	fdForPipes = 5
)

// ConnectToParent opens the pipes that a child inherits, and ties the child's life to that of its parent.
func ConnectToParent() *Wire {
	if runtime.GOOS != "linux" {
		go watchParent()
	}
	// A program that the controller starts must not keep the pipes open.
	syscall.CloseOnExec(fdFromParent)
	syscall.CloseOnExec(fdToParent)
	syscall.CloseOnExec(fdForPipes)
	return WireOverPipes(os.NewFile(fdFromParent, "from parent"), os.NewFile(fdToParent, "to parent"))
}
