package specs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/command/test"
	"github.com/vmreplay/vmreplay/sim/internal/operator/changed"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// build builds one side's binary. The changed files in fromHead have the content of the working tree on either side.
func (p *tester) build(ctx context.Context, side changed.Side, fromHead []string) (*races.Suite, error) {
	place := p.placeOf(side)
	root, files := p.code.Modules[place], map[string][]byte{}
	sideOf := func(name string) changed.Side {
		if slices.Contains(fromHead, name) {
			return changed.Head
		}
		return side
	}
	for _, name := range p.files {
		if sideOf(name) != place {
			files[filepath.Join(root, name)] = p.read(sideOf(name), name)
		}
	}
	for _, dir := range p.changedFolders() {
		for _, file := range source.Package(filepath.Join(p.code.Modules[side], dir)) {
			name := relative(p.code.Modules[side], file)
			files[filepath.Join(root, name)] = tree.Traced(p.read(sideOf(name), name), name, "vmreplay/lockstep")
		}
	}
	// Without envtest, nothing else would link the simulation.
	files[filepath.Join(root, p.dir, "vmreplay_guest_test.go")] = fmt.Appendf(nil, "package %s\n\nimport _ \"vmreplay/guest\"\n", p.tests[0].clause)
	t := tree.Tree{Dir: root, Package: p.String(), Progress: p.Progress, Context: ctx, Flags: p.buildFlags()}
	var built string
	var err error
	p.Clock.Pause(func() { built, err = p.sandbox.Build(t, files, fmt.Sprint(filepath.Join(p.module.dir, p.dir), side)) })
	if err != nil {
		return nil, err
	}
	dir, err := p.mirror(side)
	dir = filepath.Join(dir, p.dir)
	return &races.Suite{
		Options: suite.Options{Seed: p.Seed, Start: p.start, Stuck: test.DefaultStuck},
		Binary:  built, Dir: dir, Env: append(slices.Clip(p.sandbox.Env), "PWD="+dir), Module: suite.Module{Path: p.module.path, Dir: root},
	}, cmp.Or(err, os.MkdirAll(dir, 0o755))
}

func (p *tester) buildFlags() []string {
	if len(p.tags) == 0 {
		return nil
	}
	return []string{"-tags=" + strings.Join(slices.Concat(p.sandbox.Tags, p.tags), ",")}
}

// placeOf returns the revision in whose folder a side is built. In the working tree's folder, the base shares the unchanged
// packages. But the edits of dependencies go by the files on disk, so a base with other dependencies is built in its own.
func (c *comparison) placeOf(side changed.Side) changed.Side {
	if slices.ContainsFunc(c.files, func(name string) bool {
		return name == "go.mod" || path.Base(name) == "go.work" || slices.Contains(strings.Split(name, "/"), "vendor")
	}) {
		return side
	}
	return changed.Head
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
func (p *tester) buildBase(ctx context.Context) (err error) {
	fromHead := slices.DeleteFunc(slices.Clone(p.code.Tests), func(name string) bool { return isTestFile(name) && path.Dir(name) != p.dir })
	fakes := p.changedFakes()
	for {
		p.suites[changed.Base], err = p.build(ctx, changed.Base, fromHead)
		if _, isBuild := errors.AsType[*tree.BuildError](err); !isBuild || ctx.Err() != nil {
			p.onBase = p.declarations(fromHead)
			return err
		}
		if len(fakes) > 0 {
			fromHead, fakes = append(fromHead, fakes...), nil
			continue
		}
		before := len(fromHead)
		for _, m := range p.compilerMessages(changed.Base, err) {
			p.rejections = append(p.rejections, m)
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
func (p *tester) changedFakes() []string {
	tested := map[string]bool{}
	p.module.link(tested, p.tags, path.Join(p.module.path, p.dir))
	return slices.DeleteFunc(slices.Clone(p.files), func(name string) bool {
		importPath := p.module.packageOf(name)
		return !p.imports[importPath] || tested[importPath] || !p.module.servesTests(name) || slices.Contains(p.code.Tests, name)
	})
}

// A message is a line of the compiler about a file, which is relative to the module.
type message struct{ file, text string }

func (p *tester) compilerMessages(side changed.Side, err error) (all []message) {
	for line := range strings.Lines(err.Error()) {
		if file, rest, ok := strings.Cut(line, ".go:"); ok {
			if file += ".go"; filepath.IsAbs(file) {
				file = relative(p.code.Modules[p.placeOf(side)], file)
			} else {
				file = path.Join(p.dir, file)
			}
			all = append(all, message{file, file + ":" + strings.TrimSpace(rest)})
		}
	}
	return all
}

// declarations returns the package's tests on the base, with the working tree's version of some files.
func (p *tester) declarations(fromHead []string) []*declaration {
	texts := map[string][]byte{}
	for _, f := range p.tests {
		texts[f.name] = f.text
	}
	for _, name := range p.files {
		if isTestFile(name) && path.Dir(name) == p.dir && !slices.Contains(fromHead, name) {
			if texts[name] = p.read(changed.Base, name); !p.module.builds(&goFile{name: name, text: texts[name]}, p.tags) {
				delete(texts, name)
			}
		}
	}
	return declarationsIn(texts)
}
