package try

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

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/bundle"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// A bundler collects what a bundle needs.
type bundler struct {
	*session
	packer   *bundle.Packer
	manifest bundle.Manifest
	// root is the folder of the repository that is packed.
	root string
}

// Bundle builds the operator, and writes it to a file with all that a search of it reads. It starts no program,
// so GOOS and GOARCH may name another platform.
func Bundle(ctx context.Context, o *Options, file string) error {
	if err := wholefile.Check(file); err != nil {
		return err
	}
	if dir, err := filepath.EvalSymlinks(absolute(o.Dir)); err == nil && dir != absolute(o.Dir) { // git and go report real paths
		o.Dir = dir
	}
	s, err := open(ctx, o, "")
	if err != nil {
		return err
	}
	defer s.close()
	b := &bundler{session: s, packer: bundle.NewPacker()}
	if err := errors.Join(b.describe(), b.addRepository()); err != nil {
		return err
	}
	if err := b.addPrograms(s); err != nil {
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
	m.Commit, m.Operator, m.Choice, m.Git = b.commit(), b.operator.Dir, b.choice(), b.operator.GitAnswers()
	if absolute(b.Dir) != b.operator.Dir { // the folder has selected the program
		m.Choice.Main = b.operator.Programs[0].Dir
	}
	m.Version, err = bundle.Version()
	return err
}

// addRepository adds the files that git does not ignore: those of the repository, or else those in the folder of
// the operator or its project.
func (b *bundler) addRepository() error {
	repository, err := bundle.TrackingRepository(b.ctx, b.operator.Dir)
	if err != nil {
		return err
	}
	b.root = cmp.Or(repository, b.operator.Dir)
	if repository == "" && b.tree != nil && filepath.IsLocal(sim.SeenFrom(filepath.Dir(b.project.Path), b.root)) {
		b.root = absolute(filepath.Dir(b.project.Path))
	}
	listed, err := bundle.Unignored(b.ctx, b.root, filepath.Join(b.files.temp, "empty.git"))
	if err != nil {
		return err
	}
	return b.packer.AddRepository("repository", b.root, listed)
}

// addPrograms builds the programs of a session, and the companions of the installations that a search may prefer.
func (b *bundler) addPrograms(s *session) error {
	if err := b.addOwnPrograms(s); err != nil {
		return err
	}
	for _, c := range s.candidates() {
		other, err := s.openQuietly(s.Dir, c.choice)
		if err != nil { // a search passes it over too
			continue
		}
		if s == b.session {
			maps.Copy(b.manifest.Git, other.operator.GitAnswers())
		}
		err = b.addOwnPrograms(other)
		if other.close(); err != nil {
			return err
		}
	}
	return nil
}

// openQuietly opens another session, which prints and saves nothing.
func (s *session) openQuietly(dir string, choice discover.Options) (*session, error) {
	options := *s.Options
	options.Dir, options.Choice, options.OnNotice = dir, choice, func(Notice) {}
	return open(s.ctx, &options, "")
}

func (b *bundler) addOwnPrograms(s *session) error {
	for i, p := range s.programs("") {
		if slices.ContainsFunc(b.manifest.Programs, func(known bundle.Program) bool { return known.Dir == filepath.Join(s.operator.Dir, p.Package) }) {
			continue
		}
		subject, err := s.openProgram(p.Name)
		if err != nil {
			return err
		}
		program, err := subject.Program()
		subject.Close()
		if _, isBuild := errors.AsType[*tree.BuildError](err); isBuild && i > 0 && !s.interrupted() {
			s.notifyf(Skipped, "%s, which does not compile: %v", p.Name, err)
			program.Problem = err.Error()
		} else if err != nil {
			return err
		}
		b.manifest.Programs = append(b.manifest.Programs, program)
	}
	return nil
}

// openProgram opens the source tree of the operator or of a companion, without building it.
func (s *session) openProgram(name string) (*tree.Subject, error) {
	var scenarios []*sim.Story // they name the handlers that are compiled in
	selection := s.selection()
	for _, sc := range s.creations() {
		path, err := s.writeScenario(sc)
		if err != nil {
			return nil, err
		}
		if scenarios, err = selection.Load([]string{path}); err == nil {
			break
		}
	}
	return selection.Trees.OpenAlone(name, scenarios)
}

// addRelease adds the release from which a search tests the upgrade. done removes its copy.
func (b *bundler) addRelease() (done func(), _ error) {
	done = func() {}
	repository, rev, err := b.upgradeSource()
	if repository == nil {
		return done, err
	}
	b.notifyf(Upgrades, "building %s too; --upgrade-from=%s leaves it out", rev, NoUpgrade)
	release, programs := &bundle.Release{Revision: rev}, len(b.manifest.Programs)
	b.manifest.Release = release
	old, err := b.openBase(repository, rev)
	if err == nil {
		done = old.close
		if err = b.addPrograms(old.session); err != nil {
			err = old.explain(err)
		}
	}
	if err != nil {
		b.notifyf(Skipped, "the upgrade: %v", err)
		release.Problem, b.manifest.Programs = err.Error(), b.manifest.Programs[:programs]
		return done, nil
	}
	release.Dir, release.Of = old.copy.Dir, b.root
	if err := b.packer.AddRepository("release", old.copy.Dir, []string{"."}); err != nil {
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
	if err := cmp.Or(b.packer.Write(f, &b.manifest), f.Sync(), f.Close(), b.ctx.Err()); err != nil {
		return fmt.Errorf("%s was not written: %w", file, err)
	}
	if err := b.verify(fresh); err != nil {
		return fmt.Errorf("%s was not written: %w", file, err)
	}
	info, err := os.Stat(fresh)
	if err != nil {
		return err
	}
	if err := os.Rename(fresh, file); err != nil {
		return err
	}
	b.notifyf(Wrote, "%s: %s for %s, %d MB", file, finding.Plural(len(b.manifest.Programs), "program"), b.manifest.Platform, info.Size()>>20)
	b.notifyf(Next, "vmreplay try %s searches it, without Go or a checkout", report.Quote(file))
	return nil
}

// verify checks that discovery finds the same in a bundle as in the checkout.
func (b *bundler) verify(file string) error {
	const advice = "the search needs a file that git ignores, that is outside the repository, or that is larger than 16 MB"
	unpacked, err := bundle.Unpack(file, filepath.Join(b.files.temp, "bundle"))
	if err != nil {
		return err
	}
	choice := b.Choice
	choice.Main = unpacked.Choice.Main
	s, err := b.openQuietly(unpacked.Operator, choice)
	if err != nil {
		return fmt.Errorf("%s: %w", advice, err)
	}
	defer s.close()
	expected, err := b.hashOfInputs()
	if err != nil {
		return err
	}
	if found, err := s.hashOfInputs(); err != nil || found != expected {
		return cmp.Or(err, errors.New("expected the checkout's CRDs, installation, samples and project file in it, found others: "+advice))
	}
	return nil
}
