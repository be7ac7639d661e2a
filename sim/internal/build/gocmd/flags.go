package gocmd

import (
	"path/filepath"
	"slices"
	"strings"
)

// noDWARF omits the debug information, which stack traces do not need. That halves the link time.
const noDWARF = "-gcflags=all=-dwarf=false"

// rarelyRun are the patterns of generated packages that nearly every operator links, and in which a run spends next to no
// time. They take half of a first build, and compile a third faster without optimizations.
var rarelyRun = []modulePattern{
	{clientModule, "applyconfigurations/..."}, {clientModule, "informers/..."}, {clientModule, "kubernetes/typed/..."},
	{clientModule, "listers/..."}, {APIModule, ".../v1alpha..."}, {APIModule, ".../v1beta..."},
}

// The modules of which some packages get their own compiler flags.
const (
	APIModule    = "k8s.io/api"
	clientModule = "k8s.io/client-go"
)

// A modulePattern matches some packages of one module.
type modulePattern struct{ module, packages string }

// format writes the pattern for a go command in workDir. It names the module by its folder if it can, because since Go 1.26
// a pattern of import paths is compiled again for every package. That takes a fifth of the time of an unchanged build.
func (p modulePattern) format(workDir, moduleDir string) string {
	relative, err := filepath.Rel(workDir, moduleDir)
	if moduleDir == "" || err != nil || strings.Contains(relative, "=") || strings.Contains(relative, "...") {
		return p.module + "/" + p.packages
	}
	return "./" + relative + "/" + p.packages
}

// LinkerFlags returns the flags that make linking faster, unless the user passes other flags to the linker.
func (t *GoTool) LinkerFlags() []string {
	if t.userSetsFlag("-ldflags") {
		return nil
	}
	return []string{"-ldflags=-s -w"}
}

// CompilerFlags returns the flags that make compiling faster, unless the user passes other flags to the compiler.
// moduleDirs holds the folders in which the build sees modules, by module path, as far as the caller knows them.
func (t *GoTool) CompilerFlags(moduleDirs map[string]string) []string {
	if t.userSetsFlag("-gcflags") {
		return nil
	}
	flags := []string{noDWARF}
	if t.MayRequire(APIModule) { // each pattern slows down the go command
		for _, pattern := range rarelyRun {
			flags = append(flags, "-gcflags="+pattern.format(t.PackageDir(), moduleDirs[pattern.module])+"=-dwarf=false -N -l")
		}
	}
	return flags
}

// userSetsFlag reports whether GOFLAGS or the tree's flags set a build flag to another value than vmreplay would.
func (t *GoTool) userSetsFlag(name string) bool {
	own := slices.DeleteFunc(t.UserFlags(), func(flag string) bool { return flag == noDWARF })
	return HasFlag(own, name)
}

// modFile returns the absolute path of the file that the go command reads instead of go.mod, or "".
func (t *GoTool) modFile() string {
	file := FlagValue(append(t.goFlags(), t.BuildFlags()...), "modfile")
	if file == "" || filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(t.PackageDir(), file)
}

// FlagValue returns the last value of a flag among the flags of a go command. name has no dash.
func FlagValue(flags []string, name string) (value string) {
	for i, flag := range flags {
		switch found, rest, hasValue := strings.Cut(flag, "="); {
		case found != "-"+name && found != "--"+name:
		case hasValue:
			value = rest
		case i+1 < len(flags):
			value = flags[i+1]
		}
	}
	return value
}

// HasFlag reports whether some flags of a go command set the flag name, which begins with a dash.
func HasFlag(flags []string, name string) bool {
	return slices.ContainsFunc(flags, func(flag string) bool {
		return strings.HasPrefix("-"+strings.TrimLeft(flag, `-'"`), name)
	})
}

// BuildFlags returns the flags for every go command that loads packages. They make go report what
// is missing from go.mod instead of adding it.
func (t *GoTool) BuildFlags() []string {
	flags := slices.Clone(t.Flags)
	if t.ModFile != "" {
		flags = append(flags, "-modfile="+t.ModFile)
	}
	if t.forceReadOnly {
		flags = append(flags, "-mod=readonly")
	}
	return flags
}

// QuoteFlag quotes a word within the value of -gcflags or -toolexec.
func QuoteFlag(word string) string {
	if strings.Contains(word, "'") {
		return `"` + word + `"`
	}
	return "'" + word + "'"
}

// UserFlags returns the flags in GOFLAGS, and then Options.Flags.
func (t *GoTool) UserFlags() []string { return slices.Concat(t.goFlags(), t.Flags) }
