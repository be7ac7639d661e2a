package bundle

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestOnlyInputsAreChosenAmongUntrackedFiles(t *testing.T) {
	u := Untracked{Root: testfiles.New(t, map[string]string{
		"go.mod": "", "cmd/main.go": "", "cmd/pages/index.html": "", "cmd/pages/.env": "", "cmd/token.txt": "",
		"notes/scratch.go": "", ".env": "", "kubeconfig": "kind: Config", "admin.yaml": "kind: Config", "credentials.json": `{"key": "dummy"}`,
		"config/kustomization.yaml": "secretGenerator: [{envs: [login.env]}]", "config/login.env": "", "config/login.yaml": "kind: Secret\ndata: {}", "config/role.yaml": "kind: Role",
		"chart/Chart.yaml": "", "chart/values.yaml": "", "chart/.env": "", "login.sh": "",
	})}
	var err error
	u.Files, err = allFiles(u.Root)
	must(t, err)
	sources := []string{"chart/Chart.yaml", "chart/values.yaml", "cmd/main.go", "config/kustomization.yaml", "config/role.yaml", "notes/scratch.go"}
	program := BundledProgram{Inputs: []string{filepath.Join(u.Root, "cmd/main.go"), filepath.Join(u.Root, "cmd/pages/index.html"), "/elsewhere/main.go"}}
	for name, c := range map[string]struct{ got, want []string }{
		"the build": {u.BuildInputs([]BundledProgram{program}), []string{"cmd/main.go", "cmd/pages/index.html", "go.mod"}},
		"sources":   {u.Sources(), sources},
	} {
		if diff := cmp.Diff(c.want, c.got); diff != "" {
			t.Errorf("%s (-want +got)\n%s", name, diff)
		}
	}
}

// Messages name vmreplay's own files by relative paths, and a bundle gets the same paths.
func TestWithinTakesRelativeAndAbsolutePaths(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	untracked := Untracked{Root: root, Files: []string{"kubeconfig", "vmreplay.guesses.yaml", "vmreplay/.env", "vmreplay/baseline.yaml"}}
	got := untracked.Within("vmreplay.guesses.yaml", filepath.Join(root, "vmreplay"))
	want := []string{"vmreplay.guesses.yaml", "vmreplay/baseline.yaml"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the chosen files differ (-want +got):\n%s", diff)
	}
}
