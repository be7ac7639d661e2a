package racegate

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// An earlierSuite is a suite that is built from the base's code.
type earlierSuite struct {
	// suite is nil if the base has no such tests, or if unusable says why they cannot run.
	suite    *suite.BuiltSuite
	unusable error
	releases []func()
	// lines maps the suite's source to that of the working tree.
	lines *lineMap
	// formerTests holds the suite's test for each renamed one, by the name in the working tree. It is nil until the suite lacks a test.
	formerTests map[string]wire.Test
}

// close does nothing for nil.
func (e *earlierSuite) close() {
	if e == nil {
		return
	}
	for _, release := range slices.Backward(e.releases) {
		release()
	}
}

// baseOf returns the suite of the base that has a test of the working tree, or that would have it. Each is built once. If its build
// fails in place, the build in the copy tells the user why, because the compiler would name the files of the overlay.
func (j *suiteJudge) baseOf(ctx context.Context, test wire.Test) *earlierSuite {
	dir := j.moves.FolderOfTest(j.head, test)
	if j.bases[dir] != nil {
		return j.bases[dir]
	}
	e := &earlierSuite{}
	j.bases[dir] = e
	if dir == "" {
		return e
	}
	ctx = stop.WithoutDeadline(ctx)
	files := j.change.base
	if overlay := j.overlayFor(ctx, files, dir); overlay != nil {
		if j.build(ctx, e, specs.BaseBuild{Files: files, Dir: dir, Overlay: overlay}, silent) == nil {
			return e
		}
	}
	e.unusable = j.build(ctx, e, specs.BaseBuild{Files: files, Dir: dir}, j.options.Streams)
	return e
}

var silent = console.Streams{Stdout: io.Discard, Stderr: io.Discard}

// overlayFor returns the files with which the package in the folder dir of a copy can be compiled in the working tree, or nil if it cannot.
func (j *suiteJudge) overlayFor(ctx context.Context, files *revision.Copy, dir string) map[string][]byte {
	hasMoved := dir != files.Path(j.head.Dir)
	if len(j.undone) == 0 || hasMoved || !launch.CanReplaceFiles(ctx, j.head, j.options.Options) {
		return nil
	}
	return j.change.overlayOf(files, j.undone)
}

// buildOldCode builds the tests of the working tree with the base's code. They often need the new code, so a failure is silent.
func (j *suiteJudge) buildOldCode(ctx context.Context) *earlierSuite {
	ctx = stop.WithoutDeadline(ctx)
	files, err := j.change.repository.Copy(ctx, j.change.base.Revision)
	if err != nil {
		return &earlierSuite{unusable: err}
	}
	e := &earlierSuite{releases: []func(){files.Remove}, formerTests: map[string]wire.Test{}}
	if e.unusable = j.copyTests(ctx, files); e.unusable == nil {
		dir := files.Path(j.head.Dir)
		e.unusable = j.build(ctx, e, specs.BaseBuild{Files: files, Dir: dir, Overlay: j.overlayFor(ctx, files, dir)}, silent)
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

// build gives e its suite.
func (j *suiteJudge) build(ctx context.Context, e *earlierSuite, b specs.BaseBuild, streams console.Streams) error {
	b.Options = j.options.Options
	b.Options.Streams = streams
	built, release, err := b.Build(ctx, j.head)
	if err != nil {
		return err
	}
	e.suite = built
	e.lines = newLineMap(built.Module, j.head.Module)
	e.releases = append(e.releases, release)
	return nil
}
