package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
)

// noted is a project whose program creates one ConfigMap once a cloud API has answered.
var noted = map[string]string{
	"go.mod": "module operator.example\n\ngo 1.25\n",
	"cmd/main.go": `package main

import (
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

// Packages look into their environment before main begins.
var name = os.Getenv("LANG")

func main() {
	note := "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"" + name + "\"}}"
	const token = "{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"metadata\": {\"name\": \"token\"}, \"data\": {\"value\": \"eA==\"}}"
	api := "https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + "/api/v1/namespaces/" + os.Args[1]
	http.Post(api+"/secrets", "application/json", strings.NewReader(token))
	for ; ; time.Sleep(time.Second) {
		if value, _ := os.ReadFile("/run/token/value"); string(value) != "x" { // its own Secret is mounted
			continue
		}
		if quota, err := http.Get("http://cloud.example/quota"); err != nil || quota.StatusCode != http.StatusOK {
			continue
		}
		answer, err := http.Post(api+"/configmaps", "application/json", strings.NewReader(note))
		log.Print(answer, err)
		if err == nil {
			select {}
		}
	}
}
`,
	"vmreplay.yaml": `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - name: note
    package: ./cmd
    main: {args: [default], env: {LANG: note, GODEBUG: "gctrace=0"}, secrets: {token: /run/token}}
scenarios: [scenarios]
systems: [{host: cloud.example, routes: [{get: /quota}]}]
pods: [{match: app=db, ready: never}] # for scenarios that have some
`,
	"scenarios/written.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: written}
given:
  objects: [{apiVersion: v1, kind: Namespace, metadata: {name: default}}]
controllers: [{name: operator, type: tree}]
expect:
  - {name: note, eventually: 'configmap("default/note") != null', within: 30s}
`,
}

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// With a vmreplay.yaml, no command needs a flag in any folder of the project.
func TestProject(t *testing.T) {
	t.Setenv("LANG", "C")
	shareBuildCache(t)
	dir := t.TempDir()
	write(t, dir, noted)
	t.Chdir(filepath.Join(dir, "cmd"))
	for _, test := range []struct {
		args, out string
		code      int
	}{
		{"validate", "1 scenario is valid", exitOK},
		{"list", "written", exitOK},
		{"run", "1 run: 1 as expected", exitOK},
		{"matrix", "written  green", exitOK},
		{"show", "ConfigMap default/note", exitOK},
		{"gate", "1 run: 1 as expected", exitOK},
		{"explore --budget 60 --first --jobs 1", "fails once with 500", exitFailed},
	} {
		code, out, err := call(t, strings.Fields(test.args)...)
		if code != test.code || !strings.Contains(out, test.out) {
			t.Errorf("%s: want exit code %d and %q, got %d\n%s%s", test.args, test.code, test.out, code, out, err)
		}
	}
	if code, _, err := call(t, "run", "--binding", "none_test.go"); code != exitBadInput || !strings.Contains(err, "none_test.go") {
		t.Errorf("a flag wins over the file: want exit code 2 for a binding that is not there, got %d\n%s", code, err)
	}
	text, problem := yaml.YAMLToJSON([]byte(noted["vmreplay.yaml"]))
	if err := errors.Join(problem, clitest.FitsSchema(schemas["project"](), text)); err != nil {
		t.Error(err)
	}
	write(t, dir, map[string]string{"vmreplay.yaml": "apiVersion: vmreplay/v1alpha1\nkind: Project\ntreees: []\n"})
	if code, _, err := call(t, "run"); code != exitBadInput || !strings.HasPrefix(err, `../vmreplay.yaml:3:1: unknown field of the project "treees" (did you mean "trees"?)`) {
		t.Errorf("want exit code 2 and the place of the mistake, got %d\n%s", code, err)
	}
}
