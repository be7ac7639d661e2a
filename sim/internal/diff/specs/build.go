package specs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/build/copies"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/instrument"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A builder builds one test binary for both sides.
type builder struct {
	*comparison
	*binary
	suites [2]*suite.BuiltSuite
	// onBase holds the tests of the base's binary, and rejections says why it lacks others.
	onBase     []*declaration
	rejections []message
}

// build builds one side's binary. The changed files in fromHead have the content of the working tree on either side.
func (b *builder) build(ctx context.Context, side coverage.Side, fromHead []string) (*suite.BuiltSuite, error) {
	place := b.placeOf(side)
	root, files := b.code.Modules[place], map[string][]byte{}
	sideOf := func(name string) coverage.Side {
		if slices.Contains(fromHead, name) {
			return coverage.Head
		}
		return side
	}
	for _, name := range b.files {
		if sideOf(name) != place {
			files[filepath.Join(root, name)] = b.read(sideOf(name), name)
		}
	}
	for _, dir := range b.changedFolders() {
		for _, file := range source.Package(filepath.Join(b.code.Modules[side], dir)) {
			name := relative(b.code.Modules[side], file)
			files[filepath.Join(root, name)] = instrument.Traced(b.read(sideOf(name), name), name, copies.InStandardLibrary("agent/tracing"))
		}
	}
	checkout := gocmd.Options{Dir: root, Package: b.String(), Progress: b.Progress, Context: ctx, Flags: b.buildFlags()}
	title, key := "the tests of "+b.String()+onSide[side], fmt.Sprint(filepath.Join(b.module.Dir, b.Dir), side)
	var built string
	var err error
	b.Clock.Pause(func() { built, err = b.sandbox.Build(checkout, files, title, key) })
	if err != nil {
		return nil, err
	}
	dir, err := b.mirror(side)
	if err != nil {
		return nil, err
	}
	dir = filepath.Join(dir, b.Dir)
	env := relocation{from: b.Root, to: b.rootOfMirror(side)}.apply(b.sandbox.Env)
	return &suite.BuiltSuite{
		// One test runs at a time, because the counters of the blocks do not say which test has run them.
		Options: suite.Options{Seed: b.Seed, Parallel: 1, Start: b.start, Stuck: launch.DefaultStuck, Kubernetes: b.sandbox.Kubernetes},
		Binary:  built, Dir: dir, Env: append(env, "PWD="+dir), Module: suite.Module{Path: b.module.Path, Dir: root},
	}, os.MkdirAll(dir, 0o755)
}

func (b *builder) buildFlags() []string {
	if len(b.Tags) == 0 {
		return nil
	}
	return []string{"-tags=" + strings.Join(slices.Concat(b.sandbox.Tags, b.Tags), ",")}
}

// placeOf returns the revision in whose folder a side is built. In the working tree's folder, the base shares the unchanged
// packages. But the edits of dependencies go by the files on disk, so a base with other dependencies is built in its own.
func (b *builder) placeOf(side coverage.Side) coverage.Side {
	if slices.ContainsFunc(b.files, func(name string) bool {
		return name == "go.mod" || path.Base(name) == "go.work" || slices.Contains(strings.Split(name, "/"), "vendor")
	}) {
		return side
	}
	return coverage.Head
}

func (c *comparison) changedFolders() (dirs []string) {
	for _, f := range c.code.Functions {
		dirs = append(dirs, path.Dir(f.File))
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// buildBase builds the base's code with as many of the working tree's tests as compile there. After a failure, it first adds
// the working tree's fakes, and then goes back to the base's version of each file that the compiler rejects.
func (b *builder) buildBase(ctx context.Context) (err error) {
	fromHead := slices.DeleteFunc(slices.Clone(b.code.Tests), func(name string) bool { return source.IsTest(name) && path.Dir(name) != b.Dir })
	fakes := b.changedFakes()
	for {
		b.suites[coverage.Base], err = b.build(ctx, coverage.Base, fromHead)
		if _, isBuild := errors.AsType[*build.CompileError](err); !isBuild || ctx.Err() != nil {
			b.onBase = b.declarations(fromHead)
			return err
		}
		if len(fakes) > 0 {
			fromHead, fakes = append(fromHead, fakes...), nil
			continue
		}
		before := len(fromHead)
		for _, m := range b.compilerMessages(coverage.Base, err) {
			b.rejections = append(b.rejections, m)
			fromHead = slices.DeleteFunc(fromHead, func(name string) bool { return name == m.file })
		}
		if before == 0 {
			return err
		} else if len(fromHead) == before {
			fromHead = nil
		}
	}
}

// changedFakes returns the changed files of the packages that only the tests import.
func (b *builder) changedFakes() []string {
	tested := map[string]bool{}
	b.module.Link(tested, b.Tags, path.Join(b.module.Path, b.Dir))
	return slices.DeleteFunc(slices.Clone(b.files), func(name string) bool {
		importPath := b.module.PackageOf(name)
		return !b.Imports[importPath] || tested[importPath] || !b.module.ServesTests(name) || slices.Contains(b.code.Tests, name)
	})
}

// A message is a line of the compiler about a file, which is relative to the module.
type message struct{ file, text string }

func (b *builder) compilerMessages(side coverage.Side, err error) (all []message) {
	for line := range strings.Lines(err.Error()) {
		if file, rest, ok := strings.Cut(line, ".go:"); ok {
			if file += ".go"; filepath.IsAbs(file) {
				file = relative(b.code.Modules[b.placeOf(side)], file)
			} else {
				file = path.Join(b.Dir, file)
			}
			all = append(all, message{file, file + ":" + strings.TrimSpace(rest)})
		}
	}
	return all
}

// declarations returns the package's tests on the base, with the working tree's version of some files.
func (b *builder) declarations(fromHead []string) []*declaration {
	texts := map[string][]byte{}
	for _, f := range b.Tests {
		texts[f.Name] = f.Text
	}
	for _, name := range b.files {
		if source.IsTest(name) && path.Dir(name) == b.Dir && !slices.Contains(fromHead, name) {
			if texts[name] = b.read(coverage.Base, name); !b.module.Builds(&source.ModuleFile{Name: name, Text: texts[name]}, b.Tags) {
				delete(texts, name)
			}
		}
	}
	return declarationsIn(texts)
}

// command returns the command that runs the binary's tests from the working directory.
func (b *builder) command(args ...string) string {
	words := slices.Concat([]string{b.String()}, b.buildFlags(), args)
	if dir := userfile.Relative(b.module.Dir); dir != "." {
		words = append([]string{"-C", dir}, words...)
	}
	return "vmreplay test " + shellword.Join(words)
}

// showProgress names the package in the progress line, which each build overwrites.
func (b *builder) showProgress() {
	log := &render.Log{OnNotice: b.OnNotice}
	log.Notify(render.Searching, "the tests of "+b.String())
}
