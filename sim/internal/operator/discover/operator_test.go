package discover

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestFind(t *testing.T) {
	o, err := Find("../../../../fixtures/examples/operator", Options{})
	if err != nil {
		t.Fatal(err)
	}
	pod := agent.Pod{Args: []string{"-mistake=stale"}, Env: workloads.WithPodEnv(map[string]string{"MISTAKE": "stale"}, "widgets"), Namespace: "widgets", Image: map[string]string{}, Files: map[string]string{},
		Certificates: []string{"/certs"}, Services: map[string]string{"hooks.widgets.svc:443": "9443"}}
	if diff := cmp.Diff(pod, o.Pod); diff != "" || o.Source != "config/manager" {
		t.Errorf("want a pod from config/manager, found one from %q (-want +got):\n%s", o.Source, diff)
	}
	if len(o.Programs) != 1 || o.Programs[0].Dir != "cmd" || len(o.CRDs) != 1 || len(o.Samples) != 1 || len(o.Missing) != 0 {
		t.Errorf("want the program cmd, one CRD and its sample, got %+v", o)
	}
}

// Tools rank below the operator, and mounted ConfigMaps become files.
func TestFindInLargeRepositories(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"Dockerfile":          "RUN go build -o manager ./cmd/widgets\n",
		"cmd/widgets/main.go": "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"hack/gen/main.go":    "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"cmd/ctl/main.go":     "package main\nfunc main() {}\n",
		"chart/values.yaml":   "replicas: 3\n",
		"chart/t.yaml":        "apiVersion: v1\nkind: Secret\nmetadata: {name: {{ .Name }}}\n",
		"settings.yaml":       "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: widgets}\ndata: {a.yaml: 'leaderElect: true'}\n",
		"redundant.yaml":      "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: widgets-spare}\nspec: {template: {spec: {containers: [{name: manager, image: widgets}]}}}\n",
		"install.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: {name: widgets, namespace: widgets}
spec:
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec:
      volumes: [{name: settings, configMap: {name: settings}}, {name: cert, secret: {secretName: cert}}, {name: data, emptyDir: {}}]
      containers:
      - {name: proxy, image: proxy}
      - name: manager
        image: widgets
        command: [/manager, run]
        args: [--config=/etc/widgets/a.yaml, "--port=${WIDGETS_PORT:=:8443}", -leader-elect]
        env: [{name: ENABLE_LEADER_ELECTION, value: "true"}, {name: KUBE_CACHE_MUTATION_DETECTOR, value: "true"}, {name: KUBECONFIG, value: /proxy/config}]
        volumeMounts: [{name: settings, mountPath: /etc/widgets}, {name: cert, mountPath: /certs}, {name: data, mountPath: /data}]
`})
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	pod := agent.Pod{Command: "/manager", Args: []string{"run", "--config=/etc/widgets/a.yaml", "--port=:8443", "-leader-elect=false"}, Env: workloads.WithPodEnv(map[string]string{"ENABLE_LEADER_ELECTION": "false"}, "widgets"), Namespace: "widgets",
		Image: map[string]string{}, Files: map[string]string{"/etc/widgets/a.yaml": "leaderElect: false", "/data/": ""}, Certificates: []string{"/certs"}, Services: map[string]string{}}
	if diff := cmp.Diff(pod, o.Pod); diff != "" {
		t.Errorf("the pod (-want +got):\n%s", diff)
	}
	if len(o.Installed) != 1 || o.Installed[0].GetName() != "settings" || len(o.Companions) > 0 {
		t.Errorf("want only the ConfigMap, and no companion, got %v and %v", o.Installed, o.Companions)
	}
	if got := programDirs(o.Programs); got != "cmd/widgets, cmd/ctl, hack/gen" {
		t.Errorf("programs are %s", got)
	}
	if o, err = Find(dir, Options{Main: "./cmd/ctl/", Args: []string{"--fake"}}); err != nil || o.Programs[0].Dir != "cmd/ctl" || !slices.Contains(o.Pod.Args, "--fake") {
		t.Errorf("want the selected program, with its argument, got %v", err)
	}
	if _, err := Find(dir, Options{Main: "cmd/none"}); err == nil || !strings.Contains(err.Error(), "cmd/widgets, cmd/ctl") {
		t.Errorf("want a list of the programs, got %v", err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "cmd")); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "hack")); err != nil {
		t.Fatal(err)
	}
	if _, err := Find(dir, Options{}); err == nil || !strings.Contains(err.Error(), "found no main function") {
		t.Errorf("want an error about the missing main function, got %v", err)
	}
}

// If there is no main package, the error says what was found instead.
func TestFindNoProgram(t *testing.T) {
	dir := t.TempDir()
	if _, err := Find(dir, Options{}); err == nil || !strings.Contains(err.Error(), "go.mod") {
		t.Errorf("want an error that says which folder to pass, got %v", err)
	}
	testfiles.Write(t, filepath.Join(dir, "helm-charts/widget/Chart.yaml"), "name: widget\n")
	if _, err := Find(dir, Options{}); err == nil || !strings.Contains(err.Error(), "only a Helm chart") {
		t.Errorf("want an error that mentions the chart, got %v", err)
	}
}
