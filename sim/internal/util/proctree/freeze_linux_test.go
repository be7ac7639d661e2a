package proctree

import (
	"io"
	"os/exec"
	"strings"
	"testing"
)

func TestFreezeStopsAProcessUntilTheThaw(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "cat")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	cmd.Stdout = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	thaw := Freeze(cmd.Process.Pid)
	io.WriteString(in, "running")
	in.Close()
	if got := string(threadStates(cmd.Process.Pid)); got != "T" {
		t.Errorf("want one stopped thread, got the states %q", got)
	}
	thaw()
	if err := cmd.Wait(); err != nil || out.String() != "running" {
		t.Errorf("want the process to copy its input after the thaw, got %q, %v", out.String(), err)
	}
}
