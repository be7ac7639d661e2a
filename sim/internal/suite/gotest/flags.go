package gotest

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// The flags of go test, from "go help build" and "go help testflag". Any other flag is for the test binary.
var (
	// loadFlags decide which files a build reads, or replace flags of vmreplay's. All take a value.
	loadFlags  = strings.Fields("tags mod modfile gcflags ldflags")
	valueFlags = append(strings.Fields(`C p o exec vet covermode coverpkg coverprofile asmflags buildmode compiler gccgoflags installsuffix
		overlay pgo pkgdir toolexec bench benchtime blockprofile blockprofilerate count cpu cpuprofile fuzz fuzzminimizetime fuzztime list
		memprofile memprofilerate mutexprofile mutexprofilefraction outputdir parallel run shuffle skip timeout trace`), loadFlags...)
	switchFlags = strings.Fields("a n x v c race msan asan cover work buildvcs json linkshared modcacherw trimpath artifacts benchmem failfast fullpath short")
)

// goArgs are the arguments of go test.
type goArgs struct {
	packages []string
	flags    []goFlag
	// defaults are the flags in GOFLAGS. They have values but no words, because the go command reads them itself.
	defaults []goFlag
	// rest goes to the test binaries.
	rest []string
}

type goFlag struct{ name, value string }

// parseGoArgs reads arguments as go test does: the packages are adjacent, and precede any flag that go test does not know.
func parseGoArgs(args []string) (g goArgs) {
	packagesEnded, mayBeValue := false, false
	for i := 0; i < len(args); i++ {
		arg := args[i]
		name, value, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimLeft(arg, "-"), "test."), "=")
		isFlag, followsUnknown := len(arg) > 1 && arg[0] == '-', mayBeValue
		packagesEnded, mayBeValue = packagesEnded || isFlag && g.packages != nil, false
		switch {
		case !isFlag && !packagesEnded:
			g.packages = append(g.packages, arg)
		case !isFlag && followsUnknown:
			g.rest = append(g.rest, arg)
		case !isFlag || name == "" || name == "args":
			g.rest = append(g.rest, args[i:]...)
			return g
		case slices.Contains(switchFlags, name) && !hasValue:
			g.flags = append(g.flags, goFlag{name, "true"})
		case hasValue && (slices.Contains(switchFlags, name) || slices.Contains(valueFlags, name)):
			g.flags = append(g.flags, goFlag{name, value})
		case slices.Contains(valueFlags, name) && i+1 < len(args):
			i++
			g.flags = append(g.flags, goFlag{name, args[i]})
		default:
			g.rest, packagesEnded, mayBeValue = append(g.rest, arg), true, !hasValue
		}
	}
	return g
}

// withDefaults adds the value of GOFLAGS.
func (g goArgs) withDefaults(goFlags string) goArgs {
	for _, word := range gocmd.SplitGoFlags(goFlags) {
		g.defaults = append(g.defaults, parseGoArgs([]string{word}).flags...)
	}
	return g
}

// with returns the arguments with one more flag, which overrides an earlier value.
func (g goArgs) with(name, value string) goArgs {
	g.flags = append(slices.Clip(g.flags), goFlag{name, value})
	return g
}

func (g goArgs) tags() []string { return strings.Fields(strings.ReplaceAll(g.value("tags"), ",", " ")) }

// inEffect returns a word for each of some flags that has a value, even if that comes from GOFLAGS.
func (g goArgs) inEffect(names ...string) (words []string) {
	for _, name := range names {
		if g.hasAny(name) {
			words = append(words, "-"+name+"="+g.value(name))
		}
	}
	return words
}

// value returns the last value of a flag, or "" if the flag is absent or switched off.
func (g goArgs) value(name string) string {
	for _, f := range slices.Backward(slices.Concat(g.defaults, g.flags)) {
		if f.name == name {
			if isOn, err := strconv.ParseBool(f.value); err == nil && !isOn && slices.Contains(switchFlags, name) {
				return ""
			}
			return f.value
		}
	}
	return ""
}

// hasAny reports whether one of the flags has a value.
func (g goArgs) hasAny(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return g.value(name) != "" })
}

// only returns the words of some flags, and except those of all others.
func (g goArgs) only(names ...string) []string   { return g.words(names, true) }
func (g goArgs) except(names ...string) []string { return g.words(names, false) }

func (g goArgs) words(names []string, listed bool) (words []string) {
	for _, f := range g.flags {
		if slices.Contains(names, f.name) == listed {
			words = append(words, "-"+f.name+"="+f.value)
		}
	}
	return words
}
