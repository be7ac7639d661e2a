// Package revision reads other revisions of a git repository. It never writes to the repository: its
// working tree, index, stash and list of worktrees stay as they are.
package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A Repository is a git repository with a working tree.
type Repository struct {
	// Root is the top folder of the working tree.
	Root string

	exported string // see Exported
}

// A Revision is a commit, and the name by which the user knows it.
type Revision struct {
	Commit string
	// Name is what the user typed, or a description such as "the merge base with origin/main".
	Name string
	// Tag reports that Name is a tag, which means the same commit in every clone.
	Tag bool
}

// shortLength is how many digits of a commit's hash are shown.
const shortLength = 10

// Short returns an abbreviation of the commit's hash.
func (r Revision) Short() string { return r.Commit[:min(len(r.Commit), shortLength)] }

// Label returns the tag, or else the abbreviated hash.
func (r Revision) Label() string {
	if r.Tag {
		return r.Name
	}
	return r.Short()
}

// String returns the name, followed by the commit unless the name says the same.
func (r Revision) String() string {
	if strings.HasPrefix(r.Commit, r.Name) {
		return r.Short()
	}
	return r.Name + " (" + r.Short() + ")"
}

// Open returns the repository that contains dir.
func Open(ctx context.Context, dir string) (*Repository, error) {
	root, err := git(ctx, dir).line("rev-parse", "--show-toplevel")
	if err != nil {
		return nil, fmt.Errorf("%s: expected a folder in a git repository, so run the command in a clone: %w", dir, err)
	}
	return &Repository{Root: filepath.FromSlash(root)}, nil
}

// Resolve returns the commit that name stands for. An empty name stands for the merge base of HEAD and the
// default branch.
func (r *Repository) Resolve(ctx context.Context, name string) (Revision, error) {
	if name == "" {
		return r.mergeBase(ctx)
	}
	commit, ok := r.commit(ctx, name)
	switch {
	case ok:
		tagged, _ := r.commit(ctx, "refs/tags/"+name)
		if tagged == commit && r.hasBranchBeside(ctx, name, tagged) {
			return Revision{}, fmt.Errorf("expected one revision, found a tag and a branch named %q at different commits: write tags/%[1]s, heads/%[1]s or remotes/%[1]s", name)
		}
		mask.Public(commit) // a variable of the CI job has it too
		return Revision{commit, name, tagged == commit}, nil
	case r.isShallow(ctx):
		return Revision{}, fmt.Errorf("expected a git revision, found %q, which this shallow clone does not have: %s", name, deepen)
	}
	return Revision{}, fmt.Errorf("expected a git revision, found %q, which is no commit, branch or tag in %s: check its spelling, or run git fetch", name, r.Root)
}

// hasBranchBeside reports whether a branch with the name of a tag is at another commit. Git would silently take the tag.
func (r *Repository) hasBranchBeside(ctx context.Context, name, tagged string) bool {
	return slices.ContainsFunc([]string{"refs/heads/", "refs/remotes/"}, func(prefix string) bool {
		commit, ok := r.commit(ctx, prefix+name)
		return ok && commit != tagged
	})
}

// deepen names all branches, because a shallow clone tracks only one.
const deepen = `run "git fetch --unshallow --tags origin '+refs/heads/*:refs/remotes/origin/*'", or set "fetch-depth: 0" for actions/checkout`

func (r *Repository) commit(ctx context.Context, name string) (commit string, ok bool) {
	commit, err := git(ctx, r.Root).line("rev-parse", "--quiet", "--verify", "--end-of-options", name+"^{commit}")
	return commit, err == nil
}

func (r *Repository) isShallow(ctx context.Context) bool {
	answer, _ := git(ctx, r.Root).line("rev-parse", "--is-shallow-repository")
	return answer == "true"
}

// defaultBranches are the names under which the default branch is looked for. In a fork, pull requests go
// to the remote "upstream".
var defaultBranches = []string{"upstream/HEAD", "upstream/main", "upstream/master", "origin/HEAD", "origin/main", "origin/master", "main", "master"}

// defaultBranch returns the branch that changes are merged into.
func (r *Repository) defaultBranch(ctx context.Context) (_ string, ok bool) {
	branches := defaultBranches
	if target := os.Getenv("GITHUB_BASE_REF"); target != "" { // the branch that a pull request goes to
		branches = append([]string{"origin/" + target}, branches...)
	}
	for _, branch := range branches {
		if _, ok := r.commit(ctx, branch); !ok {
			continue
		}
		if name, err := git(ctx, r.Root).line("rev-parse", "--abbrev-ref", branch); err == nil {
			branch = name
		}
		return branch, true
	}
	return "", false
}

func (r *Repository) mergeBase(ctx context.Context) (Revision, error) {
	if _, ok := r.commit(ctx, "HEAD"); !ok {
		return Revision{}, fmt.Errorf("%s: expected a commit to compare with, found none: commit the operator first", r.Root)
	}
	if branch, ok := r.defaultBranch(ctx); ok {
		if commit, err := git(ctx, r.Root).line("merge-base", "HEAD", branch); err == nil {
			return Revision{Commit: commit, Name: "the merge base with " + branch}, nil
		}
		if !r.isShallow(ctx) {
			return Revision{}, fmt.Errorf("expected a commit that HEAD shares with %s, found none: name the base, as in vmreplay diff HEAD~1", branch)
		}
	}
	if r.isShallow(ctx) {
		return Revision{}, fmt.Errorf("expected the merge base with the default branch, found a shallow clone without it: %s", deepen)
	}
	return Revision{}, fmt.Errorf("%s: expected a default branch such as origin/HEAD, main or master, found none: name the base, as in vmreplay diff develop", r.Root)
}

// Trailers returns the values of a trailer in the messages of the commits that HEAD has and base lacks.
func (r *Repository) Trailers(ctx context.Context, base Revision, key string) ([]string, error) {
	out, err := git(ctx, r.Root).output("log", "--no-show-signature", "--format=%(trailers:key="+key+",valueonly,unfold)", base.Commit+"..HEAD")
	return strings.FieldsFunc(out, func(c rune) bool { return c == '\n' }), err
}

// IsCheckedOut reports whether the working tree is exactly a revision, without changed or untracked files.
func (r *Repository) IsCheckedOut(ctx context.Context, rev Revision) bool {
	if head, _ := r.commit(ctx, "HEAD"); head != rev.Commit {
		return false
	}
	status, err := git(ctx, r.Root).output("status", "--porcelain", "--untracked-files=normal", "--ignore-submodules=none")
	if err != nil || status != "" {
		return false
	}
	hidden, err := r.hiddenEdits(ctx)
	return err == nil && len(hidden) == 0
}
