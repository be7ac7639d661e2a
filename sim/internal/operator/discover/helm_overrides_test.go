package discover

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/installations"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The user's values select the chart and change it, also in its modes. Those that the chart does not know are named.
func TestChartValues(t *testing.T) {
	files := map[string]string{
		"cmd/operator/main.go":              mainFile,
		"config/default/kustomization.yaml": "resources: [operator.yaml]",
		"config/default/operator.yaml":      operatorDeployment,
	}
	values := map[string]any{"mill": map[string]any{"size": 3, "szie": 4}, "pinned": false, "other": []any{"a"}}
	if _, err := Find(testfiles.New(t, files), Options{Values: values}); !errors.Is(err, installations.ErrNoChart) || !strings.Contains(err.Error(), "config/default") {
		t.Errorf("without a chart, got %v", err)
	}
	files["chart/Chart.yaml"] = "{apiVersion: v2, name: gears, version: 1.0.0}"
	files["chart/values.yaml"] = "{mill: {size: 1, speed: 2}, turbo: false, pinned: false}"
	files["chart/templates/operator.yaml"] = `apiVersion: apps/v1
kind: Deployment
metadata: {name: operator, annotations: {random: {{ randAlpha 20 }} }}
spec:
  template:
    spec:
      containers:
      - name: operator
        image: operator
        args:
        - --size={{ .Values.mill.size }}
        - --speed={{ .Values.mill.speed }}
        {{- if .Values.turbo }}
        - --turbo={{ .Values.mill.size }}
        {{- end }}
        {{- if .Values.pinned }}
        - --pinned
        {{- end }}
`
	dir := testfiles.New(t, files)
	if _, err := Find(dir, Options{Values: values, Installation: "config/default"}); !errors.Is(err, installations.ErrNoChart) {
		t.Errorf("with another installation, got %v", err)
	}
	o, err := Find(dir, Options{Values: values})
	if err != nil {
		t.Fatal(err)
	}
	if o.Source != "chart" || !slices.Equal(o.Pod.Args, []string{"--size=3", "--speed=2"}) {
		t.Errorf("got %q from %s", o.Pod.Args, o.Source)
	}
	if modes := o.Modes(); len(modes) != 1 || !slices.Equal(modes[0].Args, []string{"--turbo=3"}) {
		t.Errorf("got the modes %+v", modes)
	}
	if got, want := UnknownValues(o), []helm.UnknownValue{{Path: "mill.szie", Nearest: "mill.size"}, {Path: "other"}}; !slices.Equal(got, want) {
		t.Errorf("got the unknown values %q, want %q", got, want)
	}
}

// A distribution's chart has the project's chart as a dependency, so its values have a section with that chart's name.
func TestValuesOfAWrappingChart(t *testing.T) {
	const template = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator, namespace: {{ .Values.namespace }} }, spec: {template: {spec: {containers: [
  {name: operator, image: operator, args: [--size={{ .Values.size }}, --zone={{ .Values.global.zone }}, --speed={{ .Values.speed }} {{ if .Values.turbo }}, --turbo{{ end }}]}]}}}}`
	files := map[string]string{
		"cmd/operator/main.go": mainFile,
		"ours.yaml":            "{speed: 9, global: {zone: north}, gears-v2: {size: 3, turbo: false}}",
		"more.yaml":            "gears-v2: {namespace: ours}",
	}
	for _, name := range []string{"gears", "gears-v2"} {
		files["charts/"+name+"/Chart.yaml"] = "{apiVersion: v2, version: 1.0.0, name: " + name + "}"
		files["charts/"+name+"/values.yaml"] = "{namespace: gears, size: 1, speed: 2, turbo: true, global: {zone: south}}"
		files["charts/"+name+"/templates/operator.yaml"] = template
	}
	dir := testfiles.New(t, files)
	values, err := helm.ReadValues([]string{filepath.Join(dir, "ours.yaml"), filepath.Join(dir, "more.yaml")})
	if err != nil {
		t.Fatal(err)
	}
	o, err := Find(dir, Options{Values: values})
	if err != nil {
		t.Fatal(err)
	}
	if o.Source != "charts/gears-v2" || !slices.Equal(o.Pod.Args, []string{"--size=3", "--zone=north", "--speed=2"}) {
		t.Errorf("got %q from %s", o.Pod.Args, o.Source)
	}
	want := []string{"--size=3", "--zone=north", "the namespace ours", "no --turbo"}
	if got, isKnown := ChangesByValues(o); !isKnown || !slices.Equal(got, want) {
		t.Errorf("got the changes %q, want %q", got, want)
	}
}
