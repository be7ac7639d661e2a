package discover

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// For an operator without CRDs, the samples are valid documented objects with an annotation that
// its code uses.
func TestBuiltinSamples(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod":  "module example.com/restarter\n",
		"main.go": "package main\n\nconst wanted = \"restarter.example.com/on-change\"\n\nfunc main() { println(wanted) }\n",
		"README.md": "# Restarter\n```yaml\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n" +
			"  annotations: {restarter.example.com/on-change: \"true\"}\nspec:\n  selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n" +
			"    spec:\n      containers:\n      - {name: web, image: web, envFrom: [{secretRef: {name: login}}]}\n```\n",
		"examples/other.yaml":  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other, annotations: {somebody.else/wants: \"true\"}}\n",
		"examples/usual.yaml":  "apiVersion: v1\nkind: Service\nmetadata: {name: usual, labels: {app.kubernetes.io/name: web}}\nspec: {ports: [{port: 80}]}\n",
		"examples/broken.yaml": "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: none, annotations: {restarter.example.com/on-change: \"true\"}}\nspec: {}\n",
	})
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(o.Samples) != 1 || o.Samples[0].GetKind() != "Deployment" || o.Samples[0].From != "README.md:3" {
		t.Fatalf("want only the Deployment in README.md, got %+v", o.Samples)
	}
}
