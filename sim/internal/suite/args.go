package suite

import (
	"slices"
	"strings"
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

func (a Args) with(name, value string) Args {
	_, from, to := a.find(name)
	return slices.Concat(a[:from], Args{"-" + name + "=" + value}, a[to:])
}
