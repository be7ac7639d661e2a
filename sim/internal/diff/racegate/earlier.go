package racegate

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// An earlierSuite is a suite that is built from the base's code.
type earlierSuite struct {
	// suite is nil if the base has no such tests, or if unusable says why they cannot run.
	suite    *suite.BuiltSuite
	unusable error
	releases []func()
}

// canAnswer is also true for a base that lacks the suite, because that base has none of its failures.
func (e *earlierSuite) canAnswer() bool { return e.unusable == nil }

// close does nothing for nil.
func (e *earlierSuite) close() {
	if e == nil {
		return
	}
	for _, release := range slices.Backward(e.releases) {
		release()
	}
}

// buildBase builds the base's own version of the suite. If that fails in place, the build in the copy tells the user why, because
// the compiler would name the files of the overlay.
func (j *suiteJudge) buildBase(ctx context.Context) *earlierSuite {
	e := &earlierSuite{}
	dir := j.change.folderOnBase(userfile.RealPath(j.head.Dir))
	if dir == "" {
		return e
	}
	files := j.change.base
	if overlay := j.overlayFor(ctx, files, dir); overlay != nil && j.build(ctx, e, earlierBuild{files, dir, overlay, silent}) == nil {
		return e
	}
	e.unusable = j.build(ctx, e, earlierBuild{files: files, dir: dir, streams: j.options.Streams})
	return e
}

// An earlierBuild says how to build the package in the folder dir of a copy.
type earlierBuild struct {
	files *revision.Copy
	dir   string
	// overlay, if not nil, builds the package in the working tree.
	overlay map[string][]byte
	streams console.Streams
}

var silent = console.Streams{Stdout: io.Discard, Stderr: io.Discard}

// overlayFor returns earlierBuild.overlay.
func (j *suiteJudge) overlayFor(ctx context.Context, files *revision.Copy, dir string) map[string][]byte {
	hasMoved := dir != files.Path(j.head.Dir)
	if len(j.undone) == 0 || hasMoved || !launch.CanReplaceFiles(ctx, j.head, j.options.Options) {
		return nil
	}
	return j.change.overlayOf(files, j.undone)
}

// buildOldCode builds the tests of the working tree with the base's code. They often need the new code, so a failure is silent.
func (j *suiteJudge) buildOldCode(ctx context.Context) *earlierSuite {
	files, err := j.change.repository.Copy(ctx, j.change.base.Revision)
	if err != nil {
		return &earlierSuite{unusable: err}
	}
	e := &earlierSuite{releases: []func(){files.Remove}}
	if e.unusable = j.copyTests(ctx, files); e.unusable == nil {
		dir := files.Path(j.head.Dir)
		e.unusable = j.build(ctx, e, earlierBuild{files, dir, j.overlayFor(ctx, files, dir), silent})
	}
	return e
}

// copyTests gives a copy of the base the test files, test helpers and test data of the working tree.
func (j *suiteJudge) copyTests(ctx context.Context, to *revision.Copy) error {
	module := userfile.RealPath(j.head.Module.Dir)
	code, err := j.change.codeOf(ctx, module)
	if err != nil {
		return err
	}
	for _, name := range code.Tests {
		from := filepath.Join(module, name)
		if source.IsCode(from) && filepath.Dir(from) == userfile.RealPath(j.head.Dir) { // the tested code is never a helper
			continue
		}
		if err := copyOrRemove(from, filepath.Join(to.Path(module), name)); err != nil {
			return err
		}
	}
	return nil
}

// copyOrRemove first removes the target, which may be a link into the user's files.
func copyOrRemove(from, to string) error {
	if err := os.RemoveAll(to); err != nil {
		return err
	}
	text, err := os.ReadFile(from)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, text, 0o755))
}

// build sets e.suite.
func (j *suiteJudge) build(ctx context.Context, e *earlierSuite, b earlierBuild) error {
	files := b.files
	dir := b.dir
	if err := files.PrepareForTests(ctx); err != nil {
		return err
	}
	o := j.options.Options
	o.Streams = b.streams
	o.Env = revision.WithoutRepository(o.Env)
	variant := launch.SuiteVariant{Dir: dir}
	isInPlace := b.overlay != nil
	if isInPlace {
		variant = launch.SuiteVariant{Dir: userfile.RealPath(j.head.Dir), Files: b.overlay}
	}
	built, release, err := launch.BuildVariant(ctx, j.head, variant, o)
	if err != nil {
		return errors.New(files.Relative(err.Error()))
	}
	if isInPlace {
		built.Dir = dir
		built.Module.CompiledIn = built.Module.Dir
		built.Module.Dir = files.Path(built.Module.Dir)
	}
	built.Args = relocated(built.Args, files)
	built.Env = append(relocated(revision.WithoutRepository(built.Env), files), "PWD="+dir)
	e.suite = built
	e.releases = append(e.releases, release)
	return nil
}

// relocated makes the flags and variables that name a file of the working tree name that of a copy, such as a folder of CRDs.
func relocated(words []string, files *revision.Copy) []string {
	words = slices.Clone(words)
	for i, word := range words {
		name, value, _ := strings.Cut(word, "=")
		if !filepath.IsAbs(value) {
			continue
		}
		if moved := files.Path(value); moved != "" && userfile.Exists(moved) {
			words[i] = name + "=" + moved
		}
	}
	return words
}
