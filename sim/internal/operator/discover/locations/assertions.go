package locations

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
)

// assertionKeys are the keys under which the steps of a declarative test name files that hold only parts of objects.
var assertionKeys = []string{"assert", "error", "patch"}

// withoutAssertions removes what the tests of kuttl and chainsaw expect to see. An assertion looks like an object, but
// has only the fields that the test checks, often just a name and a status. The file of an assertion is named so, as
// 01-assert.yaml is, or a step of a test in the same repository refers to it.
func (repo *Contents) withoutAssertions(all []objects.RepositoryObject) []objects.RepositoryObject {
	named := map[string]bool{}
	for _, o := range all {
		if strings.HasPrefix(o.GetKind(), "Test") || o.GetKind() == "StepTemplate" {
			for _, file := range assertionFiles("", o.Object) {
				named[filepath.Join(filepath.Dir(o.From), file)] = true
			}
		}
	}
	return slices.DeleteFunc(all, func(o objects.RepositoryObject) bool {
		if named[o.From] {
			return true
		}
		at := repo.LocateObject(o)
		return repofile.IsManifest(o.From) && at.Has("assert", "asserts", "assertions") && (at.IsExample() || at.Has("testdata", "kuttl", "chainsaw"))
	})
}

// assertionFiles returns the files that a part of a test names as assertions. key is the key that holds value.
func assertionFiles(key string, value any) (files []string) {
	switch v := value.(type) {
	case string:
		if slices.Contains(assertionKeys, key) {
			return []string{v}
		}
	case []any:
		for _, item := range v {
			files = append(files, assertionFiles(key, item)...)
		}
	case map[string]any:
		for name, inner := range v {
			if name == "file" { // assert: {file: ready.yaml}
				name = key
			}
			files = append(files, assertionFiles(name, inner)...)
		}
	}
	return files
}
