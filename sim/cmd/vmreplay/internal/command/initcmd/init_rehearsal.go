package initcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Rehearse runs the workflow's plain command once, with the variables env, and returns its exit code. It writes the command's
// output and its own conclusion to w.
//
// The command runs in a copy of the files that a checkout would have. So it lacks what the job will lack, and a target of make
// that formats, generates or deletes files changes none of the user's.
func (s *InitSetup) Rehearse(ctx context.Context, env []string, w io.Writer) (exitCode int, _ error) {
	fmt.Fprintf(w, "\ninit now runs the first command once, in a temporary copy of %s without the files that git ignores:\n\n  %s\n\n", s.root, s.Test)
	if len(s.Make.Targets) > 0 {
		fmt.Fprintln(w, "make also builds the prerequisites of the tests, which may download tools.")
	}
	fmt.Fprint(w, "Ctrl-C stops the run and keeps the workflow. --no-run leaves the run out.\n\n")
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	parent, err := os.MkdirTemp("", "checkout-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(parent) // read-only folders go with the command's own temporary folder
	checkout := filepath.Join(parent, filepath.Base(s.root))
	if err := copyCheckout(ctx, s.root, checkout); err != nil {
		return 0, fmt.Errorf("cannot copy %s for a run of the suites: %w: run the command above yourself, and pass --no-run to init", s.root, err)
	}
	starter := child.ProcessStarter{Env: revision.WithoutRepository(env)}
	starter.Stdout = w
	starter.Stderr = w
	cmd := starter.Command(self, s.command.args("--strict")...)
	cmd.Dir = filepath.Join(checkout, s.Dir)
	cmd.Stdin = nil // a job cannot answer a question either
	exitCode, err = starter.Wait(ctx, cmd)
	if err != nil {
		return 0, err
	}
	if exitCode == 0 {
		fmt.Fprintln(w, "\nThe command passes in a fresh copy.")
		return 0, nil
	}
	fmt.Fprintf(w, "\nThe command has ended with exit code %d in a fresh copy, so the job would fail too: see its output above.\n", exitCode)
	for _, lack := range s.lacks(ctx, checkout, env) {
		fmt.Fprintln(w, "- "+lack)
	}
	fmt.Fprintf(w, "Fix the tests, or add what they need to the Makefile and run init again, or add it to %s.\n", s.workflowInUse())
	return exitCode, nil
}

// workflowInUse returns the path of the workflow that runs vmreplay, relative to the root of the git repository.
func (s *InitSetup) workflowInUse() string {
	if s.OwnWorkflow != "" {
		return s.OwnWorkflow
	}
	return s.WorkflowFile()
}

// isRepository reports whether a folder is the root of a git repository or of a submodule that is checked out.
func isRepository(dir string) bool { return userfile.Exists(filepath.Join(dir, ".git")) }

// copyCheckout copies the files of root that a commit of all changes would hold. The copy of a repository is a repository
// of its own with one commit, because Makefiles ask git for the root folder and for a version.
func copyCheckout(ctx context.Context, root, to string) error {
	if !isRepository(root) {
		return os.CopyFS(to, os.DirFS(root))
	}
	if err := copyUnignored(ctx, root, to); err != nil {
		return err
	}
	const settings = "-c user.name=vmreplay -c user.email=vmreplay@example.com -c commit.gpgsign=false -c maintenance.auto=false -c core.safecrlf=false "
	for _, args := range []string{"init", "add --force .", "commit --allow-empty --message=checkout"} {
		if out, err := revision.Command(ctx, to, strings.Fields(settings+args)...).CombinedOutput(); err != nil {
			return fmt.Errorf("git %s: %w: %s", args, err, strings.TrimSpace(string(out)))
		}
	}
	return nil
}

// copyUnignored copies the files of a repository and of its submodules, apart from the untracked ones that git ignores.
func copyUnignored(ctx context.Context, from, to string) error {
	names, err := listFiles(ctx, from, "--cached", "--others", "--exclude-standard", "--deduplicate")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := copyEntry(ctx, filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

// copyEntry copies a file, a link or a submodule that git has listed.
func copyEntry(ctx context.Context, from, to string) error {
	info, err := os.Lstat(from)
	if errors.Is(err, fs.ErrNotExist) { // the user has deleted a tracked file
		return nil
	}
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700)); err != nil {
		return err
	}
	switch {
	case info.IsDir() && isRepository(from):
		return copyUnignored(ctx, from, to)
	case info.IsDir():
		return os.MkdirAll(to, 0o700)
	case info.Mode()&fs.ModeSymlink != 0:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	}
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, content, info.Mode().Perm())
}

// listFiles returns the paths that git ls-files prints in a folder with some flags.
func listFiles(ctx context.Context, dir string, flags ...string) ([]string, error) {
	out, err := revision.Command(ctx, dir, append([]string{"ls-files", "-z"}, flags...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("git ls-files in %s: %w", dir, err)
	}
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == 0 }), nil
}
