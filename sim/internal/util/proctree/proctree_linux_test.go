package proctree

import (
	"context"
	"io"
	"os/exec"
	"testing"
)

// Every descendant holds the pipe, so the pipe ends only when all of them have died.
func TestCancelKillsDescendants(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, "sh", "-c", "sh -c 'sleep 1000 & echo started; wait' & wait")
	Bind(cmd)
	pipe, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err == nil {
		_, err = io.ReadFull(pipe, make([]byte, len("started\n")))
	}
	if cancel(); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(pipe); err != nil {
		t.Error(err)
	}
	if cmd.Wait() == nil {
		t.Error("expected the command to be killed, found that it succeeded")
	}
}
