package testtarget

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A certainty says how well the text of a command shows that the command runs all tests of a suite.
type certainty int

const (
	never certainty = iota
	perhaps
	surely
)

// A testCall is a command of go test, ginkgo or gotestsum.
type testCall struct {
	// packages is empty if only a run of the command can tell them.
	packages []packageTree
	tags     []string
	// isFiltered reports that a flag selects among the tests.
	isFiltered bool
}

// A packageTree is the package in an absolute folder, and perhaps all packages below it.
type packageTree struct {
	dir         string
	isRecursive bool
}

// filterFlags select among the tests. otherWorkFlags make a command compile or measure them instead.
var (
	filterFlags    = strings.Fields("run skip short focus label-filter focus-file skip-file skip-package")
	otherWorkFlags = strings.Fields("c list bench fuzz")
)

// testArguments returns the arguments with which a command selects its tests, and whether the command runs tests at all.
func testArguments(program string, args []string) (_ []string, runsTests bool) {
	switch toolOf(program) {
	case "go":
		if len(args) > 0 && args[0] == "test" {
			return args[1:], true
		}
		if len(args) > 0 && slices.Contains([]string{"run", "tool"}, args[0]) { // these may start ginkgo or gotestsum
			if at := 1 + slices.IndexFunc(args[1:], func(arg string) bool { return !strings.HasPrefix(arg, "-") }); at > 0 {
				return testArguments(args[at], args[at+1:])
			}
		}
	case "ginkgo":
		if len(args) > 0 && args[0] == "run" {
			return args[1:], true
		}
		return args, !slices.Contains(args, "version")
	case "gotestsum":
		if own := slices.Index(args, "--"); own >= 0 {
			return args[own+1:], true
		}
		return []string{"./..."}, true
	}
	return nil, false
}

// addTestCall records a command that starts in dir, if it runs tests.
func (t *target) addTestCall(dir, program string, args []string) {
	args, runsTests := testArguments(program, args)
	if !runsTests {
		return
	}
	var call testCall
	var operands []string
	isRecursive := false
	for i, arg := range args {
		name := strings.TrimPrefix(commandline.FlagName(arg), "ginkgo.")
		switch {
		case slices.Contains(otherWorkFlags, name):
			return
		case slices.Contains(filterFlags, name):
			call.isFiltered = true
		case name == "C":
			dir = t.resolve(dir, flagValue(args[i:]))
		case name == "r":
			isRecursive = true
		case name == "tags":
			call.tags = strings.Fields(strings.ReplaceAll(flagValue(args[i:]), ",", " "))
		case !strings.HasPrefix(arg, "-"):
			operands = append(operands, arg)
		}
	}
	call.packages = t.packagesOf(dir, operands, isRecursive)
	if call.isEndToEnd(t.module) {
		t.refuse("runs end-to-end tests")
	}
	t.tests = append(t.tests, call)
}

// flagValue returns the value of the flag with which some arguments begin.
func flagValue(args []string) string {
	_, value, isJoined := strings.Cut(args[0], "=")
	if !isJoined && len(args) > 1 {
		return args[1]
	}
	return value
}

// packagesOf returns the value of testCall.packages. The operands include the values of flags, which seldom name a package.
func (t *target) packagesOf(dir string, operands []string, isRecursive bool) (trees []packageTree) {
	isComputed := dir == ""
	for _, operand := range operands {
		isComputed = isComputed || strings.ContainsAny(operand, "$`")
		name, hasWildcard := strings.CutSuffix(operand, "/...")
		folder := t.resolve(dir, name)
		if inModule, isImportPath := strings.CutPrefix(name, source.ModulePath(t.module)); folder == "" && isImportPath {
			folder = t.resolve(t.module, "."+inModule)
		}
		hasSubfolders := hasWildcard || isRecursive
		if folder != "" && userfile.CheckFolder(folder) == nil && hasGoFiles(folder, hasSubfolders) {
			trees = append(trees, packageTree{folder, hasSubfolders})
		}
	}
	if len(trees) == 0 && !isComputed {
		return []packageTree{{dir, isRecursive}}
	}
	return trees
}

// hasGoFiles tells a package from another folder on the command line, such as that for reports.
func hasGoFiles(dir string, isRecursive bool) bool {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go")) // a malformed pattern matches nothing
	if isRecursive {
		files, _ = source.List(dir, nil) // an unreadable folder has no package
	}
	return slices.ContainsFunc(files, func(file string) bool { return filepath.Ext(file) == ".go" })
}

// isEndToEnd reports whether the command asks for end-to-end tests by their tag or their folder.
func (c testCall) isEndToEnd(module string) bool {
	isNamed := slices.ContainsFunc(c.packages, func(p packageTree) bool {
		name, _ := filepath.Rel(module, p.dir) // both are absolute
		return (&inventory.TestBinary{Dir: filepath.ToSlash(name)}).IsEndToEnd()
	})
	return isNamed || (&inventory.TestBinary{Tags: c.tags}).IsEndToEnd()
}

// runs says whether the command runs a suite of a module.
func (c testCall) runs(module string, suite *inventory.TestBinary) certainty {
	dir := filepath.Join(module, suite.Dir)
	isListed := slices.ContainsFunc(c.packages, func(p packageTree) bool {
		isBelow := p.isRecursive && strings.HasPrefix(dir, p.dir+string(filepath.Separator))
		return dir == p.dir || isBelow
	})
	lacksTag := slices.ContainsFunc(suite.Tags, func(tag string) bool { return !slices.Contains(c.tags, tag) })
	hasComputedTag := slices.ContainsFunc(c.tags, func(tag string) bool { return strings.Contains(tag, "$") })
	switch {
	case len(c.packages) > 0 && !isListed, lacksTag && !hasComputedTag:
		return never
	case !isListed, lacksTag, c.isFiltered:
		return perhaps
	}
	return surely
}
