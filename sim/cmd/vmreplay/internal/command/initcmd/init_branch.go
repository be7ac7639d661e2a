package initcmd

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

const remoteBranches = "refs/remotes/origin/"

// chooseBranch applies named, the value of --branch. Without it, the workflow stays that of the default branch, because a branch
// that alone has the module may be about to be merged.
func (s *InitSetup) chooseBranch(ctx context.Context, named string) error {
	git := func(args ...string) (output string, ok bool) {
		out, err := revision.Command(ctx, s.root, args...).Output()
		return strings.TrimSpace(string(out)), err == nil
	}
	if _, isValid := git("check-ref-format", "refs/heads/"+named); named != "" && !isValid {
		return fmt.Errorf("--branch: expected the name of a branch, such as release-1.2, found %q", named)
	}
	defaults := []string{"main", "master"}
	if ref, ok := git("symbolic-ref", "--quiet", remoteBranches+"HEAD"); ok {
		defaults = []string{strings.TrimPrefix(ref, remoteBranches)}
	}
	if named != "" {
		if !slices.Contains(defaults, named) {
			s.OtherBranch = named
			s.Branches = strconv.Quote(literalPattern(named))
		}
		return nil
	}
	// The branch that HEAD tracks comes first, and then the newest that HEAD contains.
	tracked, _ := git("for-each-ref", "--points-at=HEAD", "--format=%(if)%(HEAD)%(then)%(upstream)%(end)", "refs/heads")
	merged, _ := git("for-each-ref", "--merged=HEAD", "--sort=-committerdate", "--format=%(refname)", remoteBranches)
	for _, ref := range slices.Concat(defaults, strings.Fields(tracked), strings.Fields(merged)) {
		name := strings.TrimPrefix(ref, remoteBranches)
		if _, hasModule := git("rev-parse", "--quiet", "--verify", remoteBranches+name+":"+s.GoMod); !hasModule {
			continue
		}
		if !slices.Contains(defaults, name) {
			s.GuessedBranch = name
		}
		break
	}
	return nil
}
