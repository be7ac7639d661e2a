package racegate

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

func TestWhichFilesReachASuite(t *testing.T) {
	root := userfile.RealPath(testfiles.New(t, map[string]string{
		"op/controller/suite_test.go": "package c\nimport \"example.com/op/docs\"\nvar crds, verbs = filepath.Join(\"..\", \"config\", \"crd\"), \"*\"\n",
		"lib/go.mod":                  "module lib\n",
		"op/api/types.go":             "package api\nconst chart = \"../../chart*/values.yaml\"\n",
	}))
	in := func(name string) string { return filepath.Join(root, name) }
	listed := launch.ListedSuite{Dir: in("op/controller"), Linked: []string{"", in("op/controller"), in("op/api"), in("op/vendor/lib")}}
	edited := []revision.Span{{First: 1, Last: 1}}
	for name, want := range map[string]bool{
		"op/api/types.go":               true,
		"op/api/only_comments.go":       false,
		"op/api/types_test.go":          false,
		"op/api/embedded/pod.yaml":      true,
		"op/cmd/main.go":                false,
		"op/controller/a_test.go":       true,
		"op/controller/testdata/a/a.go": true,
		"lib/lib.go":                    true,
		"op/vendor/lib/lib.go":          true,
		"op/config/crd/pass.yaml":       true,
		"charts/values.yaml":            true,
		"op/extra/crd.yaml":             true,
		"op/go.mod":                     true,
		"vmreplay.yaml":                 true,
		"other/go.mod":                  false,
		"op/docs/index.md":              false,
		"README.md":                     false,
	} {
		c := &change{repository: &revision.Repository{Root: root}, files: []string{in(name)}, lines: revision.Lines{in("op/api/types.go"): edited, in("op/cmd/main.go"): edited, in("lib/lib.go"): edited}}
		if got := len(c.filesReaching(listed, []string{"CRDS=../extra"})) > 0; got != want {
			t.Errorf("%s: expected %v, found %v", name, want, got)
		}
	}
}
