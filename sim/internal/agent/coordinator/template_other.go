//go:build !linux

package coordinator

import (
	"io"
	"os"
	"os/exec"
)

func (*child) offerSocket(*exec.Cmd) *os.File { return nil }

func (*child) canBeCopied() bool { return false }

func (*template) fork(io.Writer) *child { return nil }

func (*template) giveFiles(*child) error { return nil }
