package testbinary

import (
	"slices"
	"strings"
	"sync"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname skipHook testing.vmreplaySkips
var skipHook func(name string) bool

// orderHook gets the specs in Ginkgo's order, and returns those that are to run. The specs of an Ordered container are
// one group, and each other spec is a group of its own.
//
//go:linkname orderHook github.com/onsi/ginkgo/v2/internal.vmreplayOnOrder
var orderHook func(groups [][]int, text func(spec int) string) [][]int

//go:linkname hasOrderHook github.com/onsi/ginkgo/v2/internal.vmreplayHasOrder
var hasOrderHook bool

// installSelection implements wire.SearchSettings.Tests, Skipped and RepeatsSpecs. It passes the texts of all specs to announce, in Ginkgo's order.
//
// Ginkgo's own filters would not do: its shuffle gives another order as soon as a container is added.
func installSelection(s *wire.SearchSettings, announce func(groups [][]string)) *warmUp {
	tests := s.Tests
	skipped := s.Skipped
	warming := new(warmUp)
	if !s.AsPlain {
		warming.install()
		extendSuiteTimeout(s.LeastSuiteTimeout)
	}
	filter := sync.OnceFunc(func() { filterSpecs(tests, skipped) }) // the binary has parsed its flags before its first test
	skipHook = func(name string) bool {
		warming.await()
		pauseBefore(name, s)
		if !hasOrderHook {
			filter()
		}
		if slices.Contains(skipped, name) {
			return true
		}
		top, _, _ := strings.Cut(name, "/")
		return tests != nil && !slices.Contains(tests, name) && !slices.Contains(tests, top+wire.WithSubtests)
	}
	beforeFirstSpec = warming.await // for a Ginkgo that does not call orderHook
	orderHook = func(groups [][]int, text func(int) string) [][]int {
		warming.await()
		texts, rank := make([][]string, len(groups)), map[int]int{}
		for i, group := range groups {
			for _, spec := range group {
				name := text(spec)
				pauseBefore(name, s)
				texts[i], rank[spec] = append(texts[i], name), slices.Index(tests, name)
			}
		}
		announce(texts)
		if tests == nil && skipped == nil {
			return groups
		}
		for i := range groups {
			groups[i] = slices.DeleteFunc(groups[i], func(spec int) bool {
				isUnlisted := tests != nil && rank[spec] < 0
				return isUnlisted || slices.Contains(skipped, text(spec))
			})
		}
		groups = slices.DeleteFunc(groups, func(group []int) bool { return len(group) == 0 })
		slices.SortStableFunc(groups, func(a, b []int) int { return rank[a[0]] - rank[b[0]] })
		if s.RepeatsSpecs {
			return slices.Repeat(groups, 1+len(s.Repeats))
		}
		return groups
	}
	return warming
}
