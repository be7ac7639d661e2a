package launch

import (
	"slices"
	"strings"
)

// The go commands and the tools of Go's distribution that can start no test. Any other may, such as go run or go tool task.
var (
	verbsWithoutTests = strings.Fields("build clean doc env fix fmt get help install list mod version vet work")
	toolsWithoutTests = strings.Fields("addr2line buildid covdata cover nm objdump pprof trace")
)

// IsOtherGoCommand reports whether a command is one such as go env. An editor sends those through vmreplay test as well.
func IsOtherGoCommand(command []string) bool {
	if len(command) < 2 || command[0] != "go" {
		return false
	}
	args := command[1:]
	switch {
	case args[0] == "-C" && len(args) > 2:
		args = args[2:]
	case strings.HasPrefix(args[0], "-C=") && len(args) > 1:
		args = args[1:]
	}
	if args[0] == "tool" && len(args) > 1 {
		return slices.Contains(toolsWithoutTests, args[1])
	}
	return slices.Contains(verbsWithoutTests, args[0])
}
