package replaytest

import (
	"os"
	"path"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// frameworkFlag matches the test binary's flags that belong to go test or to Ginkgo's parallel
// mode. They are not passed on to controller processes.
var frameworkFlag = regexp.MustCompile(`^--?(test|ginkgo\.parallel)\.`)

// arguments returns the vmreplay arguments that run one scenario file. They include the command
// that starts this test binary again, and the go test command that a user types to replay a
// scenario, which ends in extraFlags.
func arguments(test, extraFlags, file string, schedules int) []string {
	if testing.Short() {
		schedules = 0
	}
	parts := strings.Split(test, "/")
	pattern := func(last string) string {
		parts[len(parts)-1] = last
		var all []string
		for _, part := range parts {
			all = append(all, "^"+regexp.QuoteMeta(part)+"$")
		}
		return strings.Join(all, "/")
	}
	run := pattern(parts[len(parts)-1])
	pkg := "."
	if info, ok := debug.ReadBuildInfo(); ok {
		pkg = strings.TrimSuffix(info.Path, ".test")
	}
	args := []string{"beside", file, "--orders", strconv.Itoa(schedules), "--again", "go test " + path.Clean(pkg) + " -run '" + pattern("SCENARIO") + "'" + extraFlags}
	if testing.Verbose() {
		args = append(args, "--verbose")
	}
	userFlags := slices.DeleteFunc(slices.Clone(os.Args[1:]), frameworkFlag.MatchString)
	return slices.Concat(args, []string{"--", os.Args[0], "-test.run=" + run, "-test.timeout=0"}, userFlags)
}
