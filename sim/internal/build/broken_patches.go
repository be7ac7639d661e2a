package build

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
)

// findBrokenPatches returns the optional patches that have made a build fail. It returns none if the user's code is at
// fault, and a *PatchError if a required patch is.
//
// A patch can match and still not compile, for example because a private field has a new name. The builder asks the go
// command for the first patched package that does not compile, and then compiles that package with fewer patches.
func (b *Builder) findBrokenPatches(t *target) (misfits, error) {
	inUse := slices.DeleteFunc(b.patchesFor(t), func(p *patch.Patch) bool {
		_, isBroken := b.broken[p]
		return isBroken
	})
	if len(inUse) == 0 {
		return nil, nil
	}
	failures := b.failingPackages(t, nil, append([]string{"-deps", "-test"}, t.packages...))
	for _, failure := range failures {
		if t.isSuite && strings.HasPrefix(failure.importPath, copies.Standard+"/") && failure.messages != "" {
			// These packages use Go's internals, as the code of a patch does.
			own := &patch.Patch{Name: failure.importPath}
			return nil, patchError(b, []*patch.Patch{own}, Misfit{Matches: true, Detail: failure.messages})
		}
		suspects := slices.DeleteFunc(slices.Clone(inUse), func(p *patch.Patch) bool { return !p.Changes(failure.importPath) })
		if len(suspects) > 0 {
			return b.brokenAmong(t, failure.importPath, suspects)
		}
	}
	for _, failure := range failures {
		for _, p := range inUse {
			if line := missingName(p, failure.messages); line != "" {
				return misfits{p: {Matches: true, Detail: line}}, nil
			}
		}
	}
	return nil, nil
}

// brokenAmong is findBrokenPatches for a package that does not compile, and the patches that change it.
func (b *Builder) brokenAmong(t *target, importPath string, suspects []*patch.Patch) (misfits, error) {
	failuresWithout := func(excluded []*patch.Patch) []packageFailure {
		return b.failingPackages(t, excluded, []string{"-deps", importPath})
	}
	var required, optional []*patch.Patch
	for _, p := range suspects {
		if p.Necessity == patch.Required {
			required = append(required, p)
		} else {
			optional = append(optional, p)
		}
	}
	failures := failuresWithout(optional)
	if len(failures) > 0 {
		if len(required) == 0 {
			return nil, nil
		}
		if required[0].IsOfGo() { // the required patches of Go call each other
			suspects = b.patches
		}
		unpatchedFailures := failuresWithout(suspects)
		if len(unpatchedFailures) > 0 {
			return nil, nil
		}
		return nil, patchError(b, required, Misfit{Matches: true, Detail: failures[0].messages})
	}
	// The optional patches return one at a time, and each stays if the package still compiles.
	broken := misfits{}
	for i, p := range optional {
		excluded := slices.AppendSeq(slices.Clone(optional[i+1:]), maps.Keys(broken))
		failures := failuresWithout(excluded)
		if len(failures) > 0 {
			broken[p] = Misfit{Matches: true, Detail: failures[0].messages}
		}
	}
	return broken, nil
}

// A packageFailure is a package that does not compile.
type packageFailure struct {
	importPath string
	// messages are those of the compiler. They are empty if only a dependency is at fault.
	messages string
}

// failingPackages compiles the packages that some arguments of go list select, with a target's overlay but without some
// patches. It returns the failures, dependencies first. If the go command cannot even list the packages, the only failure
// has no import path.
func (b *Builder) failingPackages(t *target, without []*patch.Patch, args []string) []packageFailure {
	excluded := maps.Clone(b.broken)
	for _, p := range without {
		excluded[p] = Misfit{}
	}
	files, _, err := b.applyPatches(t, excluded)
	if err != nil {
		return []packageFailure{{messages: err.Error()}}
	}
	flags, err := b.flagsFor(t, files)
	if err != nil {
		return []packageFailure{{messages: err.Error()}}
	}
	// The cover tool ignores the overlay, and go list would run it for a patched package that is named in args.
	flags = slices.Concat(flags, t.flags, []string{"-cover=false"})
	listed, err := b.Go.List(slices.Concat([]string{"-e", "-export", "-json=ImportPath,Export,Error"}, flags, args)...)
	if err != nil {
		return []packageFailure{{messages: err.Error()}}
	}
	var failures []packageFailure
	for i := range listed {
		p := &listed[i]
		if p.Export != "" || p.ImportPath == "unsafe" {
			continue
		}
		failure := packageFailure{importPath: gocmd.PlainImportPath(p.ImportPath)}
		if p.Error != nil {
			withoutHeading := strings.TrimPrefix(p.Error.Err, "# "+p.ImportPath+"\n")
			failure.messages = strings.TrimSpace(files.restoreNames(withoutHeading))
		}
		failures = append(failures, failure)
	}
	return failures
}

// missingName returns the compiler's message about a name that an importer expects of a replaced package, as it may of a
// fork or a later version, or "". Only the message shows this, because the replacement itself compiles.
func missingName(p *patch.Patch, messages string) string {
	if !p.ReplacesPackage {
		return ""
	}
	name, _, _ := strings.Cut(path.Base(p.ImportPath()), ".")
	return regexp.MustCompile(`undefined(: | \(type \S*)` + regexp.QuoteMeta(name) + `[."].*`).FindString(messages)
}
