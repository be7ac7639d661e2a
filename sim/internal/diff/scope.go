package diff

import (
	"path/filepath"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// mayAffectAnyCase reports whether a case that executes no changed block may behave differently all the same. It must precede
// preparation.
func (c *OperatorPair) mayAffectAnyCase(code *coverage.ChangedCode) bool {
	old, now := c.Base.Subject, c.Head.Subject
	sameObjects := func(a, b []objects.RepositoryObject) bool {
		return reflect.DeepEqual(setup.Contents(a), setup.Contents(b))
	}
	if len(code.Unmapped) > 0 || !reflect.DeepEqual(old.Programs(""), now.Programs("")) ||
		!sameObjects(old.Operator.CRDs, now.Operator.CRDs) || !sameObjects(old.Operator.Installed, now.Operator.Installed) {
		return true
	}
	// Without a changed function, only runs can tell whether the operator reads a file.
	return slices.ContainsFunc(code.Others, func(file string) bool {
		return !isDocumentation(file) && (len(code.Functions) == 0 || isInImage(now.Operator, filepath.Join(now.Module(), file)))
	})
}

func isDocumentation(file string) bool {
	return slices.Contains([]string{".md", ".rst", ".adoc", ".png", ".svg"}, filepath.Ext(file))
}

// isInImage reports whether the operator's image has a copy of the file with an absolute path.
func isInImage(o *discover.Operator, file string) bool {
	for _, from := range o.Pod.Image {
		if within, err := filepath.Rel(filepath.Join(o.Dir, o.Programs[0].Dir, from), file); err == nil && filepath.IsLocal(within) {
			return true
		}
	}
	return false
}
