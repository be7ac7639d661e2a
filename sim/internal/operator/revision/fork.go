package revision

import (
	"context"
	"fmt"
	"strings"
)

// ForkPoint returns the commit at which HEAD has left a revision, so that later commits of that revision are no part of the
// change. A branch that only the remote "origin" has counts too, because CI checks out no local branch.
func (r *Repository) ForkPoint(ctx context.Context, name string) (Revision, error) {
	named, err := r.Resolve(ctx, name)
	if err != nil {
		var notOnRemote error
		if named, notOnRemote = r.Resolve(ctx, "origin/"+name); notOnRemote != nil {
			return Revision{}, err
		}
	}
	if r.isParentOfHead(ctx, named) {
		return named, nil
	}
	commit, err := git(ctx, r.Root).line("merge-base", "HEAD", named.Commit)
	switch {
	case err != nil && r.isShallow(ctx):
		return Revision{}, fmt.Errorf("expected the merge base with %s, found a shallow clone without it: %s", named.Name, deepen)
	case err != nil:
		return Revision{}, fmt.Errorf("expected a commit that HEAD shares with %s, found none: name the branch that the change goes to", named.Name)
	case commit == named.Commit:
		return named, nil
	}
	return Revision{Commit: commit, Name: "the merge base with " + named.Name}, nil
}

// isParentOfHead reads the commit itself, because git hides the parents of the oldest commit of a shallow clone.
func (r *Repository) isParentOfHead(ctx context.Context, rev Revision) bool {
	text, _ := git(ctx, r.Root).output("cat-file", "commit", "HEAD") // merge-base fails for a missing HEAD too
	header, _, _ := strings.Cut(text, "\n\n")
	return strings.Contains(header, "\nparent "+rev.Commit+"\n")
}
