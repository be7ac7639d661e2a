package world

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// leaks says which goroutines outlived their process, besides those that may.
func (w *World) leaks(all []string) string {
	left := slices.DeleteFunc(slices.Clone(all), func(leak string) bool { return lockstep.Stays(leak, w.Story.Given.Leaks) })
	if len(left) == 0 {
		return ""
	}
	if began := started(left[0]); began != "" {
		left = append(left, "if it may stay, say so under given: leaks: ["+strconv.Quote(began)+"]")
	}
	return strings.Join(left, "\n")
}

// frame is a line of a goroutine profile: an address, a function with an offset, and its place.
var frame = regexp.MustCompile(`(?m)^#\t0x[0-9a-f]+\t(\S+)\+0x[0-9a-f]+\t`)

// started is the function that a leaked goroutine was started with.
func started(leak string) string {
	all := frame.FindAllStringSubmatch(leak, -1)
	if len(all) == 0 {
		return ""
	}
	return all[len(all)-1][1]
}
