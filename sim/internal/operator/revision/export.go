package revision

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// The modes of the entries of a git tree that are not regular files.
const (
	modeLink      = "120000"
	modeSubmodule = "160000"
)

// An entry is a file, link or submodule of a commit.
type entry struct{ mode, object, path string }

// export checks a revision out into the folder below of a copy, with its submodules. Unlike git archive, it
// leaves nothing out.
func (r *Repository) export(ctx context.Context, rev Revision, c *Copy, below string) error {
	entries, err := r.entries(ctx, rev)
	if err != nil {
		return fmt.Errorf("cannot list the files of %s: %w; if this clone is partial, %s", rev, err, refetch)
	}
	absent, err := r.absentFiles(ctx, rev, entries)
	if err != nil {
		return fmt.Errorf("cannot copy the files of %s: %w", rev, err)
	}
	unfiltered, err := r.checkOut(ctx, rev, entries, absent, filepath.Join(c.Dir, below))
	if err != nil {
		return fmt.Errorf("cannot copy the files of %s: %w", rev, err)
	}
	for _, name := range absent {
		c.absent = append(c.absent, path.Join(below, name))
	}
	for _, name := range unfiltered {
		c.Unfiltered = append(c.Unfiltered, path.Join(below, name))
	}
	for _, e := range entries {
		if e.mode != modeSubmodule {
			continue
		}
		c.submodules[filepath.Join(below, e.path)] = e.object
		sub := &Repository{Root: filepath.Join(r.Root, e.path)}
		if _, ok := sub.commit(ctx, e.object); !ok {
			c.Missing = append(c.Missing, path.Join(below, e.path))
		} else if err := sub.export(ctx, Revision{Commit: e.object, Name: e.path}, c, path.Join(below, e.path)); err != nil {
			return err
		}
	}
	return nil
}

func (r *Repository) entries(ctx context.Context, rev Revision) (all []entry, _ error) {
	lines, err := git(ctx, r.Root).list("ls-tree", "-r", "-z", "--full-tree", rev.Commit)
	for _, line := range lines {
		head, path, _ := strings.Cut(line, "\t")
		if fields := strings.Fields(head); len(fields) == 3 {
			all = append(all, entry{fields[0], fields[2], path})
		}
	}
	return all, err
}

// checkOut lets git write the files of a revision into dir, so attributes such as eol apply. It uses an index of
// its own, and leaves out the absent files. It returns the files that lack the work of their filter: see Copy.Unfiltered.
func (r *Repository) checkOut(ctx context.Context, rev Revision, entries []entry, absent []string, dir string) (unfiltered []string, _ error) {
	temp, err := os.MkdirTemp("", "vmreplay-index")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	filters, inRepository, err := r.withoutFilters(ctx)
	if err != nil {
		return nil, err
	}
	// Git changes into the working tree after it has listed its packs, so relative paths of packs would lead nowhere.
	// In a partial clone, git would then report a file that it has as missing.
	gitDir, err := inRepository.line("rev-parse", "--absolute-git-dir")
	if err != nil {
		return nil, err
	}
	// A split index would be written to the repository, and a sparse checkout would leave files out.
	options := []string{"-c", "core.splitIndex=false", "-c", "core.sparseCheckout=false", "--git-dir=" + gitDir, "--work-tree=" + dir}
	inCopy := runner(func(args ...string) *exec.Cmd {
		cmd := inRepository(slices.Concat(options, args)...)
		cmd.Env = append(cmd.Env, "GIT_INDEX_FILE="+filepath.Join(temp, "index"))
		return cmd
	})
	if err := writeFiles(inCopy, rev, absent); err != nil {
		return nil, err
	}
	changed, err := inRepository.list("diff-index", "--name-only", "-z", "--ignore-submodules", rev.Commit, "--")
	if err != nil {
		return nil, err
	}
	hidden, err := r.hiddenEdits(ctx)
	if err != nil {
		return nil, err
	}
	stored, err := r.takeUnchanged(entries, append(changed, hidden...), dir)
	if err != nil {
		return nil, err
	}
	filtered, err := withFilter(inCopy, filters, stored)
	return slices.DeleteFunc(filtered, func(name string) bool { return r.takeLargeFile(ctx, filepath.Join(dir, name)) }), err
}

// writeFiles fills the index and the working tree of a runner with a revision, apart from the absent files.
func writeFiles(run runner, rev Revision, absent []string) error {
	if len(absent) == 0 {
		_, err := run.output("read-tree", "--reset", "-u", "--no-recurse-submodules", rev.Commit)
		return err
	}
	if _, err := run.output("read-tree", "--no-recurse-submodules", rev.Commit); err != nil {
		return err
	}
	for some := range slices.Chunk(absent, maxArguments) {
		if _, err := run.output(append([]string{"update-index", "--force-remove", "--"}, some...)...); err != nil {
			return err
		}
	}
	_, err := run.output("checkout-index", "--all", "--force")
	return err
}
