package main

import (
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestAReportReplacesNoInput(t *testing.T) {
	t.Chdir(t.TempDir())
	const log = "E0102 15:04:05.000000 1 db.go:42] failed\n"
	for _, command := range []string{
		"reproduce input --report json=input",
		"test --replay input --report junit=out.xml,json=./input",
	} {
		testfiles.Write(t, "input", log)
		expect(t, strings.Fields(command), exitBadInput, "found an input of this command")
		if kept, err := os.ReadFile("input"); err != nil || string(kept) != log {
			t.Errorf("%s: expected the input to stay, found %q, %v", command, kept, err)
		}
	}
}
