package suite

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// Args are the arguments of a test binary.
type Args []string

// find returns the last occurrence of a flag that takes a value: its value, and the range of its words. That range is empty
// if there is none.
func (a Args) find(name string) (value string, from, to int) {
	for i, arg := range slices.Backward(a) {
		switch flag, rest, hasValue := strings.Cut(arg, "="); {
		case flag != "-"+name && flag != "--"+name:
		case hasValue:
			return rest, i, i + 1
		case i+1 < len(a):
			return a[i+1], i, i + 2
		}
	}
	return "", 0, 0
}

// Value returns the value of a flag such as "test.run", or "".
func (a Args) Value(name string) string {
	value, _, _ := a.find(name)
	return value
}

// Without returns the arguments without any occurrence of some flags that take values.
func (a Args) Without(names ...string) Args {
	for _, name := range names {
		for _, from, to := a.find(name); from < to; _, from, to = a.find(name) {
			a = slices.Concat(a[:from], a[to:])
		}
	}
	return a
}

// WithoutMasked leaves out the flags whose values a saved file has masked and this command lacks. They keep their defaults.
func (a Args) WithoutMasked() (kept Args) {
	for _, arg := range a {
		isSecondWord := !strings.HasPrefix(arg, "-") && len(kept) > 0
		switch {
		case !mask.HasStandIn(arg):
			kept = append(kept, arg)
		case isSecondWord:
			kept = kept[:len(kept)-1]
		}
	}
	return kept
}

// With returns the arguments with another value for a flag.
func (a Args) With(name, value string) Args {
	_, from, to := a.find(name)
	return slices.Concat(a[:from], Args{"-" + name + "=" + value}, a[to:])
}

// A GinkgoProcess is one of the processes of ginkgo -p.
type GinkgoProcess struct {
	// Index counts from 0 to Total-1.
	Index, Total int
	// Address is where the ginkgo command collects the reports.
	Address string
}

// GinkgoProcess returns nil unless the arguments are those of one of several processes.
func (a Args) GinkgoProcess() *GinkgoProcess {
	process, _ := strconv.Atoi(a.Value("ginkgo.parallel.process")) // the binary reports bad values
	total, _ := strconv.Atoi(a.Value("ginkgo.parallel.total"))
	address, ok := strings.CutPrefix(a.Value("ginkgo.parallel.host"), "http://")
	if !ok || total < 2 {
		return nil
	}
	return &GinkgoProcess{Index: process - 1, Total: total, Address: address}
}

// FlagName returns the name of the flag that an argument sets, without its dashes.
func FlagName(arg string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return name
}
