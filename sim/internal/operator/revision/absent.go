package revision

import (
	"context"
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
)

// refetch downloads the objects that a partial or damaged clone lacks. vmreplay itself fetches nothing: see Command.
const refetch = `run "git fetch --refetch --no-filter origin", or use a full clone`

// absentFiles returns the files of a revision whose content is not on this machine, and which a sparse checkout leaves out of the
// working tree too. Both sides of a comparison then lack them. Any other file without its content is an error.
func (r *Repository) absentFiles(ctx context.Context, rev Revision, entries []entry) (absent []string, _ error) {
	objects, err := git(ctx, r.Root).output("rev-list", "--objects", "--no-walk", "--quiet", "--missing=print", rev.Commit)
	if err != nil {
		return nil, err
	}
	isMissing := map[string]bool{}
	for object := range strings.FieldsSeq(objects) {
		isMissing[strings.TrimPrefix(object, "?")] = true
	}
	if len(isMissing) == 0 {
		return nil, nil
	}
	isLeftOut, err := r.outsideSparseCheckout(ctx)
	if err != nil {
		return nil, err
	}
	var needed []string
	for _, e := range entries {
		switch {
		case !isMissing[e.object]:
		case isLeftOut[e.path]:
			absent = append(absent, e.path)
		default:
			needed = append(needed, e.path)
		}
	}
	if len(needed) > 0 {
		return nil, fmt.Errorf("expected git to have the content of %s, found a clone without it: %s", someOf(needed), refetch)
	}
	return absent, nil
}

func (r *Repository) outsideSparseCheckout(ctx context.Context) (map[string]bool, error) {
	lines, err := git(ctx, r.Root).list("ls-files", "-v", "-z")
	paths := map[string]bool{}
	for _, line := range lines {
		if tag, path, _ := strings.Cut(line, " "); tag == skipped || tag == assumedSkipped {
			paths[path] = true
		}
	}
	return paths, err
}

// someOf names the first of at least one file, and counts the others.
func someOf(files []string) string {
	return abridge.Join(files, ", ", 1)
}
