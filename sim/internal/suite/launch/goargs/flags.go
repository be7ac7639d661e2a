package goargs

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// The flags of go test, from "go help build" and "go help testflag". Any other flag is for the test binary.
var (
	// LoadFlags decide which files a build reads, or replace flags of vmreplay's. All take a value.
	LoadFlags  = strings.Fields("tags mod modfile gcflags ldflags")
	ValueFlags = append(strings.Fields(`C p o exec vet covermode coverpkg coverprofile asmflags buildmode compiler gccgoflags installsuffix
		overlay pgo pkgdir toolexec bench benchtime blockprofile blockprofilerate count cpu cpuprofile fuzz fuzzminimizetime fuzztime list
		memprofile memprofilerate mutexprofile mutexprofilefraction outputdir parallel run shuffle skip timeout trace`), LoadFlags...)
	switchFlags = strings.Fields("a n x v c race msan asan cover work buildvcs json linkshared modcacherw trimpath artifacts benchmem failfast fullpath short")
)

// GoTestArgs are the arguments of go test.
type GoTestArgs struct {
	Packages []string
	flags    []goFlag
	// defaults are the flags in GOFLAGS. They have values but no words, because the go command reads them itself.
	defaults []goFlag
	// Rest goes to the test binaries.
	Rest []string
}

type goFlag struct{ name, value string }

// Parse reads arguments as go test does: the packages are adjacent, and precede any flag that go test does not know.
func Parse(args []string) (g GoTestArgs) {
	packagesEnded, mayBeValue := false, false
	for i := 0; i < len(args); i++ {
		arg := args[i]
		name, value, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimLeft(arg, "-"), "test."), "=")
		isFlag := len(arg) > 1 && arg[0] == '-'
		isKnown := slices.Contains(switchFlags, name) || slices.Contains(ValueFlags, name)
		followsUnknown := mayBeValue
		mayBeValue = false
		if isFlag && g.Packages != nil {
			packagesEnded = true
		}
		switch {
		case !isFlag && !packagesEnded:
			g.Packages = append(g.Packages, arg)
		case !isFlag && followsUnknown:
			g.Rest = append(g.Rest, arg)
		case !isFlag || name == "" || name == "args":
			g.Rest = append(g.Rest, args[i:]...)
			return g
		case slices.Contains(switchFlags, name) && !hasValue:
			g.flags = append(g.flags, goFlag{name, "true"})
		case hasValue && isKnown:
			g.flags = append(g.flags, goFlag{name, value})
		case slices.Contains(ValueFlags, name) && i+1 < len(args):
			i++
			g.flags = append(g.flags, goFlag{name, args[i]})
		default:
			g.Rest = append(g.Rest, arg)
			packagesEnded = true
			mayBeValue = !hasValue
		}
	}
	return g
}

// WithDefaults adds the value of GOFLAGS.
func (g GoTestArgs) WithDefaults(goFlags string) GoTestArgs {
	for _, word := range gocmd.SplitGoFlags(goFlags) {
		g.defaults = append(g.defaults, Parse([]string{word}).flags...)
	}
	return g
}

// With returns the arguments with one more flag, which overrides an earlier value.
func (g GoTestArgs) With(name, value string) GoTestArgs {
	g.flags = append(slices.Clip(g.flags), goFlag{name, value})
	return g
}

// Tags returns the build tags.
func (g GoTestArgs) Tags() []string {
	return strings.Fields(strings.ReplaceAll(g.Value("tags"), ",", " "))
}

// InEffect returns a word for each of some flags that has a value, even if that comes from GOFLAGS.
func (g GoTestArgs) InEffect(names ...string) (words []string) {
	for _, name := range names {
		if g.HasAny(name) {
			words = append(words, "-"+name+"="+g.Value(name))
		}
	}
	return words
}

// Value returns the last value of a flag, or "" if the flag is absent or switched off.
func (g GoTestArgs) Value(name string) string {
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

// HasAny reports whether one of the flags has a value.
func (g GoTestArgs) HasAny(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return g.Value(name) != "" })
}

// RunsNoTest reports whether the command only compiles or lists tests, or only prints its steps.
func (g GoTestArgs) RunsNoTest() bool {
	return g.HasAny("list", "n") || g.Value("run") == "^$" || g.Value("count") == "0"
}

// DefaultsRunNoTest reports whether the command line asks for tests, and GOFLAGS keeps all of them from running.
func (g GoTestArgs) DefaultsRunNoTest() bool {
	typed := GoTestArgs{flags: g.flags}
	asksForTests := !typed.RunsNoTest() && !typed.HasAny("c", "bench", "fuzz")
	runsNone := g.RunsNoTest() || g.HasAny("c")
	return asksForTests && runsNone
}

// HasDefault reports whether GOFLAGS gives a flag a value.
func (g GoTestArgs) HasDefault(name string) bool {
	return GoTestArgs{defaults: g.defaults}.HasAny(name)
}

// Only returns the words of some flags.
func (g GoTestArgs) Only(names ...string) []string { return g.words(names, true) }

// Except returns the words of all other flags.
func (g GoTestArgs) Except(names ...string) []string { return g.words(names, false) }

func (g GoTestArgs) words(names []string, listed bool) (words []string) {
	for _, f := range g.flags {
		if slices.Contains(names, f.name) == listed {
			words = append(words, "-"+f.name+"="+f.value)
		}
	}
	return words
}

// CompileFlags are the flags of go test, beside loadFlags, that change what the compiler does or how it runs.
var CompileFlags = strings.Fields("p asmflags buildmode compiler installsuffix pgo toolexec race msan asan linkshared trimpath covermode coverpkg")

// MeasuresCoverage reports whether the packages are compiled with counters.
func (g GoTestArgs) MeasuresCoverage() bool { return g.HasAny("cover", "coverpkg", "coverprofile") }

// VetFlag returns the user's -vet. An empty value stands for the default checks of go test.
func (g GoTestArgs) VetFlag() string { return "-vet=" + g.Value("vet") }

// ProfileFlags make go test write a profile, and keep the binary for it.
var ProfileFlags = strings.Fields("cpuprofile memprofile blockprofile mutexprofile")

// RaceFlag builds with the race detector.
const RaceFlag = "-race"

// CoverProfile returns the path of the coverage profile, or "".
func CoverProfile(g GoTestArgs) string {
	path := g.Value("coverprofile")
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(g.Value("outputdir"), path)
}

// neutralFlags select tests, or change only what go test prints, writes and checks beside the tests.
var neutralFlags = strings.Fields("run skip count failfast v json x p o work vet fullpath outputdir coverprofile")

// Settings returns the arguments on which the result of a test may depend, including those in GOFLAGS. Any flag counts that is
// not known to be neutral.
func (g GoTestArgs) Settings() []string {
	var names []string
	for _, f := range slices.Concat(g.defaults, g.flags) {
		if !slices.Contains(neutralFlags, f.name) {
			names = append(names, f.name)
		}
	}
	slices.Sort(names)
	return append(g.InEffect(slices.Compact(names)...), g.Rest...)
}
