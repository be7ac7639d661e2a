package tree

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Debug configures a build for a debugger. The tree's own packages are compiled without
// optimization, with debug information and with absolute paths. Its dependencies come from the build
// cache, as in a normal build. The children report lockstep.Visits.
type Debug struct {
	// Output receives what the programs of a binding print. It may be nil.
	Output io.Writer
}

// debugBuild is the state of a tree that is built for a debugger.
type debugBuild struct {
	Debug
	patched []patchedFile // the changes of the patch set that is being built
}

// debugFlags returns the flags that turn a build into one for a debugger, or nil for a normal build.
// flags are the build's other flags, which these must follow.
func (b *builder) debugFlags(flags []string, replace map[string]string) ([]string, error) {
	if b.tree.debug == nil {
		return nil, nil
	}
	modules, err := b.tree.ownModules()
	if err != nil {
		return nil, err
	}
	paths, err := b.sourcePaths(replace, modules)
	if err != nil {
		return nil, err
	}
	toolexec, err := b.substituteDescribed(flags)
	if err != nil {
		return nil, err
	}
	all := []string{toolexec, "-ldflags=" + flagValue(append(b.tree.goFlags(), flags...), "ldflags") + " -s=false -w=false -compressdwarf=false"}
	// The last pattern that matches a package wins, and its -trimpath replaces the go command's.
	for _, module := range slices.Sorted(maps.Keys(modules)) {
		all = append(all, "-gcflags="+module+"/...=-N -l -trimpath=")
	}
	for _, pkg := range slices.Sorted(maps.Keys(paths)) {
		all = append(all, "-gcflags="+pkg+"=-N -l "+quoteFlag("-trimpath="+strings.Join(paths[pkg], ";")))
	}
	return all, nil
}

// quoteFlag quotes a word within the value of -gcflags or -toolexec.
func quoteFlag(word string) string {
	if strings.Contains(word, "'") {
		return `"` + word + `"`
	}
	return "'" + word + "'"
}

// ownModules returns the directories of the main modules, and of those that go.mod replaces with a
// directory, by module path.
func (t *Tree) ownModules() (map[string]string, error) {
	packages, err := t.listPackages([]string{"-e"}, nil)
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
func (b *builder) sourcePaths(replace, modules map[string]string) (map[string][]string, error) {
	shown := map[string]string{}
	for _, c := range b.tree.debug.patched {
		file, err := b.cache.file(filepath.Base(c.path), c.content)
		if err != nil {
			return nil, err
		}
		shown[filepath.Join(b.tree.Dir, c.path)] = file
	}
	if binding, err := filepath.Abs(b.binding.path); err == nil && !b.binding.runsMain {
		shown[filepath.Join(b.module.packageDir, b.binding.fileName())] = binding
	}
	rules := map[string][]string{}
	for _, file := range slices.Sorted(maps.Keys(replace)) {
		if pkg := importPathOf(filepath.Dir(file), modules); pkg != "" && replace[file] != "" {
			rules[pkg] = append(rules[pkg], replace[file]+"=>"+cmp.Or(shown[file], file))
		}
	}
	return rules, nil
}

// importPathOf returns the import path of a directory in the innermost of the modules, or "".
func importPathOf(dir string, modules map[string]string) (importPath string) {
	innermost := ""
	for module, root := range modules {
		if rel, err := filepath.Rel(root, dir); err == nil && filepath.IsLocal(rel) && len(root) > len(innermost) {
			importPath, innermost = path.Join(module, filepath.ToSlash(rel)), root
		}
	}
	return importPath
}

// substituteDescribed compiles some dependencies with debug information, and returns the flag that makes the linker use them.
func (b *builder) substituteDescribed(flags []string) (string, error) {
	entries, err := source.CompileWithDebugInfo(b.tree.run, flags)
	if err != nil {
		return "", err
	}
	extra, err := b.cache.file("importcfg", entries)
	if err != nil {
		return "", err
	}
	script, err := b.cache.file("link.sh", []byte(source.DebugLinkScript))
	return fmt.Sprintf("-toolexec=sh %s %s", quoteFlag(script), quoteFlag(extra)), err
}
