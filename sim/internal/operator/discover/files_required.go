package discover

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// FileOrigin says in a sentence how a real pod gets a file that the repository lacks, or returns "".
func FileOrigin(o *Operator, name string) string {
	if slices.ContainsFunc(o.initFolders, func(folder string) bool { return strings.HasPrefix(name, folder) }) {
		return "an init container writes it, and init containers do not run"
	}
	if dockerfile, source := buildOutput(o, name); source != "" {
		return fmt.Sprintf("%s copies it from %s, which a build step makes", dockerfile, source)
	}
	return ""
}

// buildOutput returns the Dockerfile that copies a path into the operator's image from outside the repository's files,
// and the source of that copy.
func buildOutput(o *Operator, name string) (dockerfile, source string) {
	if o.repo == nil {
		return "", ""
	}
	return o.repo.Build.BuildOutput(o.Programs[0].Dir, o.Pod.Command, name)
}

// A FileValue is a plausible content of a file that the pod lacks.
type FileValue struct {
	// From is a file or folder of the repository. If it is "", Text is the invented content.
	From, Text string
}

// maxFileValues limits the files of the repository that FileValues returns.
const maxFileValues = 2

// FileValues proposes contents for a path in the container. The first are the repository's files or folders whose
// paths end most like it. The last is the smallest content that may be valid: an empty mapping for settings, and a
// version number for any other output of a build.
func FileValues(o *Operator, name string) (all []FileValue) {
	shared := map[string]int{}
	_ = repofile.Walk(o.Dir, func(file string) error { // errors are ignored: Find has already read these folders
		for at := filepath.ToSlash(file); at != "."; at = path.Dir(at) {
			if n := sharedSuffix(at, name); n > 0 && !slices.Contains(o.repo.Generated, file) {
				shared[at] = n
			}
		}
		return nil
	})
	found := slices.SortedFunc(maps.Keys(shared), func(a, b string) int { return cmp.Or(cmp.Compare(shared[b], shared[a]), repofile.CompareDepth(a, b)) })
	for _, from := range found[:min(len(found), maxFileValues)] {
		all = append(all, FileValue{From: from})
	}
	if _, source := buildOutput(o, name); repofile.IsManifest(name) {
		all = append(all, FileValue{Text: "{}"})
	} else if source != "" {
		all = append(all, FileValue{Text: "1.0.0"})
	}
	return all
}

// sharedSuffix returns the number of elements with which two paths both end.
func sharedSuffix(a, b string) (n int) {
	for ; a != "." && b != "/" && path.Base(a) == path.Base(b); a, b = path.Dir(a), path.Dir(b) {
		n++
	}
	return n
}
