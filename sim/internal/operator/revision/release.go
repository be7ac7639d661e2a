package revision

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// releaseTag matches a tag that ends in a version other than a pre-release. Its groups are the prefix and the version.
var releaseTag = regexp.MustCompile(`^(|.*/|.*?[^\d.]-)(v?\d+(?:\.\d+)+)(?:\+[\w.-]+)?$`)

// A release is a tag with a version.
type release struct {
	tag string
	// prefix is what precedes the version, such as "operator/". After a dash it includes a "v": by convention,
	// operator-v1.2.3 is a release of the operator, and operator-1.2.3 one of its chart.
	prefix  string
	version *version.Version
}

// LastRelease returns the tag with the highest version among those that precede HEAD, for the program in dir. A
// tag on a release branch counts if HEAD has the commit at which that branch left the default branch. If there is
// no release, the error says why.
func LastRelease(ctx context.Context, dir string) (*Repository, Revision, error) {
	r, err := Open(ctx, dir)
	if err != nil && !hasGitFolder(dir) {
		err = errors.New("the operator is not in a git repository")
	}
	if err != nil {
		return nil, Revision{}, err
	}
	if _, ok := r.commit(ctx, "HEAD"); !ok {
		return nil, Revision{}, errors.New("the repository has no commit")
	}
	releases, err := r.earlierReleases(ctx)
	if err != nil {
		return nil, Revision{}, err
	}
	prefixes := r.tagPrefixes(dir)
	for _, prefix := range prefixes {
		for _, candidate := range releases {
			if candidate.prefix != prefix {
				continue
			}
			commit, ok := r.commit(ctx, "refs/tags/"+candidate.tag)
			if _, unrelated := git(ctx, r.Root).line("merge-base", "HEAD", commit); ok && unrelated == nil {
				return r, Revision{commit, candidate.tag, true}, nil
			}
		}
	}
	if r.isShallow(ctx) {
		return nil, Revision{}, fmt.Errorf("this shallow clone has no earlier release: %s", deepen)
	}
	if i := slices.IndexFunc(releases, func(other release) bool { return !slices.Contains(prefixes, other.prefix) }); i >= 0 {
		return nil, Revision{}, fmt.Errorf("no tag such as v1.2.3 precedes HEAD, and %s does not name the operator's folder", releases[i].tag)
	}
	return nil, Revision{}, errors.New("no tag such as v1.2.3 precedes HEAD")
}

// hasGitFolder reports whether dir or a folder above it looks like a repository.
func hasGitFolder(dir string) bool {
	for dir = userfile.RealPath(dir); ; dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil || dir == filepath.Dir(dir) {
			return err == nil
		}
	}
}

// earlierReleases returns the releases that precede HEAD, the highest version first.
func (r *Repository) earlierReleases(ctx context.Context) (all []release, _ error) {
	earlier := []string{"--merged=HEAD"} // without a default branch, a release branch cannot be told from a later release
	if branch, ok := r.defaultBranch(ctx); ok {
		ahead, err := git(ctx, r.Root).output("rev-list", "--first-parent", "--reverse", "HEAD.."+branch, "--")
		if err != nil {
			return nil, err
		}
		earlier = nil
		if next, _, found := strings.Cut(ahead, "\n"); found {
			earlier = []string{"--no-contains=" + next}
		}
	}
	tags, err := git(ctx, r.Root).output(slices.Concat([]string{"for-each-ref", "--format=%(refname:lstrip=2)", "--no-contains=HEAD"}, earlier, []string{"refs/tags"})...)
	for tag := range strings.FieldsSeq(tags) {
		if m := releaseTag.FindStringSubmatch(tag); m != nil {
			if strings.HasSuffix(m[1], "-") && m[2][0] == 'v' {
				m[1] += "v"
			}
			if v, err := version.ParseGeneric(m[2]); err == nil {
				all = append(all, release{tag, m[1], v})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b release) int {
		order, _ := b.version.Compare(a.version.String()) // it parses what String prints
		return order
	})
	return all, err
}

// tagPrefixes returns the prefixes that the tags of the program in dir may have, the most specific first. For
// operators/web, they are those of operators/web/v1.2.3, web/v1.2.3 and web-v1.2.3, then those of operators, and
// then none. The name of the repository comes last.
func (r *Repository) tagPrefixes(dir string) (all []string) {
	folder, err := filepath.Rel(r.Root, userfile.RealPath(dir))
	for ; err == nil && folder != "." && filepath.IsLocal(folder); folder = filepath.Dir(folder) {
		all = append(all, filepath.ToSlash(folder)+"/", filepath.Base(folder)+"/", filepath.Base(folder)+"-v")
	}
	return append(all, "", filepath.Base(r.Root)+"/", filepath.Base(r.Root)+"-v")
}
