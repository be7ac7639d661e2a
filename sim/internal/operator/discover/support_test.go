package discover

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const (
	mainFile           = "package main\n\nfunc main() {}\n"
	operatorDeployment = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator}, spec: {template: {spec: {containers: [{name: operator, image: operator}]}}}}\n"
)

func crdYAML(kind, group string) string {
	return strings.NewReplacer("PLURAL", strings.ToLower(kind)+"s", "KIND", kind, "GROUP", group).Replace(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: PLURAL.GROUP}
spec:
  group: GROUP
  scope: Namespaced
  names: {plural: PLURAL, kind: KIND}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`)
}

func installedNames(o *Operator) (all []string) {
	for _, i := range o.Installed {
		all = append(all, i.GetKind()+" "+i.GetNamespace()+"/"+i.GetName())
	}
	slices.Sort(all)
	return all
}

const (
	widgetFile   = "config/samples/widget.yaml"
	widgetBefore = "apiVersion: operator.example/v1\nkind: Widget\nmetadata: {name: example}\nspec: "
)

// A gitRepository is a copy of fixtures/examples/operator with a git history.
type gitRepository struct {
	*testing.T
	dir string
}

func newGitRepository(t *testing.T) gitRepository {
	r := gitRepository{t, filepath.Join(t.TempDir(), "operator")}
	if err := os.CopyFS(r.dir, os.DirFS("../../../../fixtures/examples/operator")); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r gitRepository) git(args ...string) {
	r.Helper()
	cmd := exec.Command("git", append([]string{"-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false", "-c", "tag.gpgsign=false"}, args...)...)
	cmd.Dir = r.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		r.Fatalf("git %v: %v\n%s", args, err, out)
	}
}

// released commits and tags the operator with another spec in its sample, then commits the current
// sample.
func (r gitRepository) released(spec string) {
	r.Helper()
	today, err := os.ReadFile(filepath.Join(r.dir, widgetFile))
	if err != nil {
		r.Fatal(err)
	}
	r.write(widgetFile, widgetBefore+spec)
	r.git("init", "--quiet")
	r.git("add", ".")
	r.git("commit", "--quiet", "--message=before")
	r.git("tag", "v1.0.0")
	r.write(widgetFile, string(today))
	r.git("commit", "--quiet", "--all", "--allow-empty", "--message=today")
}

func (r gitRepository) write(name, text string) {
	r.Helper()
	testfiles.Write(r, filepath.Join(r.dir, name), text)
}
