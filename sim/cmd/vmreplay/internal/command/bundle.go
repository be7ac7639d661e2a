package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/kustomize"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// A bundler collects what a bundle needs.
type bundler struct {
	// head is the pipeline of the working tree.
	head     *pipeline.Pipeline
	packer   *bundle.Packer
	manifest bundle.Manifest
	// root is the folder of the repository that is packed.
	root string
	// isTracked is false if git tracks no file of the operator.
	isTracked bool
	untracked bundle.Untracked
}

// Bundle builds the operator, and writes it to a file with all that a search of it reads. Another machine can then
// search the operator without Go or a checkout. Bundle starts no program, so GOOS and GOARCH may name another platform.
func Bundle(ctx context.Context, o *pipeline.Options, file string) error {
	if err := wholefile.Check(file); err != nil {
		return err
	}
	if dir, err := filepath.EvalSymlinks(userfile.Absolute(o.Dir)); err == nil && dir != userfile.Absolute(o.Dir) { // git and go report real paths
		o.Dir = dir
	}
	p, err := pipeline.Open(ctx, o, pipeline.Role{})
	if err != nil {
		return err
	}
	defer p.Close()
	b := &bundler{head: p, packer: bundle.NewPacker()}
	if err := errors.Join(b.describe(), b.findRepository()); err != nil {
		return err
	}
	if err := b.addPrograms(p); err != nil {
		return err
	}
	if err := b.addFiles(); err != nil {
		return err
	}
	done, err := b.addRelease()
	if err != nil {
		return err
	}
	defer done()
	return b.write(file)
}

// describe fills in the manifest, except for the programs and the release.
func (b *bundler) describe() (err error) {
	m := &b.manifest
	m.Platform = cmp.Or(os.Getenv("GOOS"), runtime.GOOS) + "/" + cmp.Or(os.Getenv("GOARCH"), runtime.GOARCH)
	m.Commit, m.Operator, m.Choice, m.Git = b.head.Subject.Commit(), b.head.Subject.Operator.Dir, b.head.Options.BundleChoice(), b.head.Subject.Operator.GitAnswers()
	if userfile.Absolute(b.head.Options.Dir) != b.head.Subject.Operator.Dir { // the folder has selected the program
		m.Choice.Main = b.head.Subject.Operator.Programs[0].Dir
	}
	m.Version, err = bundle.Version()
	return err
}

// findRepository chooses the folder to pack: the repository, or else the folder of the operator or its project.
func (b *bundler) findRepository() error {
	repository, err := bundle.TrackingRepository(b.head.Scope.Context(), b.head.Subject.Operator.Dir)
	if err != nil {
		return err
	}
	b.root = cmp.Or(repository, b.head.Subject.Operator.Dir)
	if repository == "" && b.head.Subject.Tree != nil && filepath.IsLocal(run.SeenFrom(filepath.Dir(b.head.Subject.Project.Path), b.root)) {
		b.root = userfile.Absolute(filepath.Dir(b.head.Subject.Project.Path))
	}
	b.isTracked = repository != ""
	b.untracked.Root = b.root
	b.untracked.Files, err = bundle.Unignored(b.head.Scope.Context(), b.root, filepath.Join(b.head.Scratch.Dir, "empty.git"))
	return err
}

// addFiles adds the files that git tracks, the inputs of the programs' builds, and vmreplay's own files. Outside git, it
// adds the sources.
func (b *bundler) addFiles() error {
	subject := b.head.Subject
	own := []string{subject.ProjectPath(), subject.GuessesPath()}
	if subject.Home != "" {
		own = append(own, subject.Home)
	}
	for _, file := range b.untracked.Files {
		if filepath.Base(file) == source.FakesFile {
			own = append(own, filepath.Join(b.root, file))
		}
	}
	listed := slices.Concat(b.untracked.BuildInputs(b.manifest.Programs), b.untracked.Within(own...))
	if b.isTracked {
		tracked, err := bundle.Tracked(b.head.Scope.Context(), b.root)
		if err != nil {
			return err
		}
		return b.packer.AddRepository("repository", b.root, append(listed, tracked...))
	}
	for _, inImage := range subject.Operator.Pod.Image {
		listed = append(listed, b.untracked.Within(filepath.Join(subject.Operator.Dir, subject.Operator.Programs[0].Dir, inImage))...)
	}
	return b.packer.AddRepository("repository", b.root, append(listed, b.untracked.Sources()...))
}

// addPrograms builds the programs of a pipeline, and the companions of the installations that a search may prefer.
func (b *bundler) addPrograms(p *pipeline.Pipeline) error {
	if err := b.addOwnPrograms(p); err != nil {
		return err
	}
	for _, choice := range p.OtherChoices() {
		other, err := p.OpenQuietly(p.Options.Dir, choice)
		if err != nil { // a search passes it over too
			continue
		}
		if p == b.head {
			maps.Copy(b.manifest.Git, other.Subject.Operator.GitAnswers())
		}
		err = b.addOwnPrograms(other)
		other.Close()
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *bundler) addOwnPrograms(p *pipeline.Pipeline) error {
	for i, built := range p.Subject.Programs("") {
		if slices.ContainsFunc(b.manifest.Programs, func(known bundle.BundledProgram) bool {
			return known.Dir == filepath.Join(p.Subject.Operator.Dir, built.Package)
		}) {
			continue
		}
		subject, err := p.Scratch.OpenProgram(built.Name)
		if err != nil {
			return err
		}
		program, err := subject.Program()
		subject.Close()
		if _, isBuild := errors.AsType[*checkout.BuildError](err); isBuild && i > 0 && !p.Scope.Interrupted() {
			p.Log.Notifyf(render.Skipped, "%s, which does not compile: %v", built.Name, err)
			program.Problem = err.Error()
		} else if err != nil {
			return err
		}
		program.CRDFiles = kustomize.WithPatchFiles(program.CRDFiles)
		b.manifest.Programs = append(b.manifest.Programs, program)
	}
	return nil
}

// addRelease adds the release from which a search tests the upgrade. done removes its copy.
func (b *bundler) addRelease() (done func(), _ error) {
	done = func() {}
	repository, rev, err := pipeline.FindRelease(b.head)
	if repository == nil {
		return done, err
	}
	b.head.Log.Notifyf(render.Upgrades, "building %s too; --upgrade-from=%s leaves it out", rev, pipeline.NoUpgrade)
	release, programs := &bundle.BundledRelease{Revision: rev}, len(b.manifest.Programs)
	b.manifest.Release = release
	old, err := pipeline.OpenBase(b.head, repository, rev)
	if err == nil {
		done = old.Close
		if err = b.addPrograms(old.Pipeline); err != nil {
			err = old.Explain(err)
		}
	}
	if err != nil {
		b.head.Log.Notifyf(render.Skipped, "the upgrade: %v", err)
		release.Problem, b.manifest.Programs = err.Error(), b.manifest.Programs[:programs]
		return done, nil
	}
	release.Dir, release.Of = old.Copy.Dir, b.root
	if err := b.packer.AddRepository("release", old.Copy.Dir, []string{"."}); err != nil {
		done()
		return nil, err
	}
	return done, nil
}

// write writes the bundle, and replaces file with it if it passes verify.
func (b *bundler) write(file string) error {
	fresh := fmt.Sprintf("%s.%d%s", file, os.Getpid(), bundle.Extension)
	f, err := os.Create(fresh)
	if err != nil {
		return err
	}
	defer os.Remove(fresh)
	if err := cmp.Or(b.packer.Write(f, &b.manifest), f.Sync(), f.Close(), b.head.Scope.Context().Err()); err != nil {
		return fmt.Errorf("%s was not written: %w", file, err)
	}
	if err := b.verify(fresh); err != nil {
		return fmt.Errorf("%s was not written: %w", file, err)
	}
	info, err := os.Stat(fresh)
	if err != nil {
		return err
	}
	if earlier, err := os.Stat(file); err == nil {
		if err := os.Chmod(fresh, earlier.Mode().Perm()); err != nil {
			return err
		}
	}
	if err := os.Rename(fresh, file); err != nil {
		return err
	}
	b.head.Log.Notifyf(render.Wrote, "%s: %s for %s, %d MB", file, render.Plural(len(b.manifest.Programs), "program"), b.manifest.Platform, info.Size()>>20)
	b.head.Log.Notifyf(render.Next, "vmreplay try %s searches it, without Go or a checkout", shellword.Quote(file))
	return nil
}

// errIncomplete means that a bundle lacks a file.
var errIncomplete = errors.New("the search needs a file that git does not track (run git add, after git init if there is no repository), that is outside the repository, or that is larger than 16 MB")

// verify checks that discovery finds the same in a bundle as in the checkout.
func (b *bundler) verify(file string) error {
	unpacked, err := bundle.Unpack(file, filepath.Join(b.head.Scratch.Dir, "bundle"))
	if err != nil {
		return err
	}
	choice := b.head.Subject.Choice
	choice.Main = unpacked.Choice.Main
	p, err := b.head.OpenQuietly(unpacked.Operator, choice)
	if err != nil {
		return fmt.Errorf("%w: %w", errIncomplete, err)
	}
	defer p.Close()
	expected, err := b.head.Scratch.HashOfInputs()
	if err != nil {
		return err
	}
	if found, err := p.Scratch.HashOfInputs(); err != nil || found != expected {
		return cmp.Or(err, fmt.Errorf("expected the checkout's CRDs, installation, samples and project file in it, found others: %w", errIncomplete))
	}
	return nil
}
