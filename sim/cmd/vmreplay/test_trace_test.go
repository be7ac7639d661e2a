package main

import (
	"strings"
	"testing"
)

func TestShowWithoutATrace(t *testing.T) {
	t.Chdir(t.TempDir())
	for command, want := range map[string]string{"show": "expected", "show --test One": "--test: expected one trace, found 0"} {
		code, _, log := call(t, strings.Fields(command)...)
		if code != exitBadInput || !strings.Contains(log, want) {
			t.Errorf("%s: exit code %d, want %q in:\n%s", command, code, want, log)
		}
	}
}
