package project_test

import (
	"os"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/build/project"
)

func TestSketchKeepsEveryFieldOfAPod(t *testing.T) {
	pod := agent.Pod{
		Command: "/manager", Args: []string{"-v"}, Env: map[string]string{"A": "b"}, Namespace: "shop", ServiceAccount: "manager",
		Files: map[string]string{"/etc/a": "text"}, Image: map[string]string{"/app": "."}, WorkingDir: "/app",
		Certificates: []string{"/certs"}, CertificateFiles: []string{"/app/ca.crt"},
		Secrets: map[string]string{"issued": "/certs"}, Services: map[string]string{"hooks.shop.svc:443": "9443"},
	}
	for field, value := range reflect.ValueOf(pod).Fields() {
		if value.IsZero() {
			t.Errorf("the test's pod lacks the field %s", field.Name)
		}
	}
	text, err := (&project.Sketch{Programs: []project.Program{{Name: "shop", Package: "./cmd", Pod: pod}}}).YAML()
	if err != nil {
		t.Fatal(err)
	}
	enterProject(t, ".", "")
	if err := os.WriteFile(project.Name, text, 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := project.Load(project.Name, catalog)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&pod, file.Trees[0].Main); diff != "" {
		t.Errorf("the pod has changed (-written +read):\n%s", diff)
	}
}
