package simulator

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// leaks describes the goroutines that outlived their process, except those that the scenario
// allows.
func (w *SimulatedCluster) leaks(all []string) string {
	left := slices.DeleteFunc(slices.Clone(all), func(leak string) bool { return protocol.Stays(leak, w.Scenario.Given.Leaks) })
	if len(left) == 0 {
		return ""
	}
	if began := entryFunction(left[0]); began != "" {
		left = append(left, "to allow this goroutine, add under given: allowedLeaks: ["+strconv.Quote(began)+"]")
	}
	return strings.Join(left, "\n")
}

// profileFrame matches one frame of a goroutine profile: address, function with offset, and
// position.
var profileFrame = regexp.MustCompile(`(?m)^#\t0x[0-9a-f]+\t(\S+)\+0x[0-9a-f]+\t`)

// entryFunction returns the function with which a leaked goroutine was started.
func entryFunction(leak string) string {
	all := profileFrame.FindAllStringSubmatch(leak, -1)
	if len(all) == 0 {
		return ""
	}
	return all[len(all)-1][1]
}
