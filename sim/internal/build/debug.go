package build

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
)

// debugLinkFlags returns the flags that link a binary with debug information. They compile the runtime and a few more
// packages with that information, and take all other dependencies from Go's build cache. flags are the build's other flags.
func (b *Builder) debugLinkFlags(flags []string, morePackages ...string) ([]string, error) {
	entries, err := compileWithDebugInfo(b.Go, flags, morePackages)
	if err != nil {
		return nil, err
	}
	extra, err := b.Cache.File("importcfg", entries)
	if err != nil {
		return nil, err
	}
	script, err := b.Cache.File("link.sh", []byte(debugLinkScript))
	if err != nil {
		return nil, err
	}
	return []string{
		fmt.Sprintf("-toolexec=sh %s %s", gocmd.QuoteFlag(script), gocmd.QuoteFlag(extra)),
		"-ldflags=" + gocmd.FlagValue(append(b.Go.UserFlags(), flags...), "ldflags") + " -s=false -w=false -compressdwarf=false",
	}, nil
}

// SuiteDebug says how to build a suite for a debugger.
type SuiteDebug struct {
	// Module is the path of the module in the builder's folder. Only that module is compiled again.
	Module string
	// CompilerFlags are the module's -gcflags.
	CompilerFlags string
	// Packages are dependencies in which the debugger sets breakpoints.
	Packages []string
}

func (b *Builder) suiteDebugFlags(d *SuiteDebug, flags []string) ([]string, error) {
	all, err := b.debugLinkFlags(flags, d.Packages...)
	// The last pattern that matches a package wins, and its -trimpath replaces the go command's. The rule changes no path, but
	// puts the folder into the key of the build cache, which would otherwise supply the paths of another checkout.
	ownPaths := gocmd.QuoteFlag("-trimpath=" + b.Go.Dir + "=>" + b.Go.Dir)
	return append(all, "-gcflags="+d.Module+"/...="+ownPaths+" "+d.CompilerFlags), err
}

// debugFlags returns the flags that turn an operator's build into one for a debugger. They must follow the other flags.
func (o *OperatorBuild) debugFlags(t *operatorTarget, changes ChangedFiles, flags []string) ([]string, error) {
	modules, err := o.ownModules()
	if err != nil {
		return nil, err
	}
	all, err := o.Builder.debugLinkFlags(flags)
	if err != nil {
		return nil, err
	}
	paths := o.sourcePaths(t, changes, modules)
	// The last pattern that matches a package wins, and its -trimpath replaces the go command's.
	for _, module := range slices.Sorted(maps.Keys(modules)) {
		all = append(all, "-gcflags="+module+"/...=-N -l -trimpath=")
	}
	for _, pkg := range slices.Sorted(maps.Keys(paths)) {
		all = append(all, "-gcflags="+pkg+"=-N -l "+gocmd.QuoteFlag("-trimpath="+strings.Join(paths[pkg], ";")))
	}
	return all, nil
}

// ownModules returns the directories of the main modules, and of those that go.mod replaces with a
// directory, by module path.
func (o *OperatorBuild) ownModules() (map[string]string, error) {
	packages, err := o.Builder.Go.ListPackages([]string{"-e"}, nil)
	modules := map[string]string{}
	for i := range packages {
		if m := packages[i].Module; m != nil && (m.Main || m.Replace != nil && m.Replace.Version == "") {
			modules[m.Path] = m.Dir
		}
	}
	return modules, err
}

// sourcePaths returns the compiler's -trimpath rules for the own packages that have files in the
// overlay, by import path. They give each file the absolute path of the text that the user should see,
// so a debugger needs no path mapping.
func (o *OperatorBuild) sourcePaths(t *operatorTarget, changes ChangedFiles, modules map[string]string) map[string][]string {
	shown := o.changedOverlay(changes).replace
	if written, err := filepath.Abs(o.binding.Path); err == nil && !o.binding.RunsMain {
		shown[filepath.Join(t.own.Dir, o.binding.FileName())] = written
	}
	rules := map[string][]string{}
	for _, file := range slices.Sorted(maps.Keys(t.files.replace)) {
		stored := t.files.replace[file]
		if pkg := importPathOf(filepath.Dir(file), modules); pkg != "" && stored != "" {
			rules[pkg] = append(rules[pkg], stored+"=>"+cmp.Or(shown[file], file))
		}
	}
	return rules
}

// importPathOf returns the import path of a directory in the innermost of the modules, or "".
func importPathOf(dir string, modules map[string]string) (importPath string) {
	innermost := ""
	for module, root := range modules {
		if rel, err := filepath.Rel(root, dir); err == nil && filepath.IsLocal(rel) && len(root) > len(innermost) {
			importPath = path.Join(module, filepath.ToSlash(rel))
			innermost = root
		}
	}
	return importPath
}
