package discover

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// If only a chart installs the operator, the pod comes from the Deployment that runs the program,
// with random values replaced.
func TestFindInChart(t *testing.T) {
	const dir = "testdata/charted"
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	pod := agent.Pod{
		Args: []string{"--teeth=12", "--namespace=gears", "--kubernetes=37"}, Namespace: "gears", Image: map[string]string{}, Files: map[string]string{}, Services: map[string]string{},
		Command: "/controller", Env: workloads.WithPodEnv(map[string]string{"TEETH": "12", "NAMESPACE": "gears", "KEY": "vmreplay"}, "gears"),
	}
	if diff := cmp.Diff(pod, o.Pod); diff != "" || o.Programs[0].Dir != "cmd/controller" || o.Source != "charts/gears with installCRDs=true" {
		t.Errorf("want the controller's pod, found that of %s from %q (-want +got):\n%s", o.Programs[0].Dir, o.Source, diff)
	}
	if len(o.Companions) != 1 || o.Companions[0].Name != "gears-webhook" || o.Companions[0].Program != "cmd/webhook" || !slices.Equal(o.Companions[0].Pod.Args, []string{"--hooks"}) {
		t.Errorf("want the webhook program as a companion, got %+v", o.Companions)
	}
	if diff := cmp.Diff([]string{"ConfigMap gears/door", "ConfigMap gears/settings", "Secret gears/key", "Secret gears/page"}, installedNames(o)); diff != "" {
		t.Errorf("installed objects (-want +got):\n%s", diff)
	}
	missing := strings.Join(o.Missing, "\n")
	for _, want := range []string{"the chart database,", "`helm dependency build charts/gears`", "gears/templates/broken.yaml", "page.password is needed"} {
		if !strings.Contains(missing, want) {
			t.Errorf("want a message with %s, got\n%s", want, missing)
		}
	}
	if strings.Contains(missing, "metrics") {
		t.Errorf("want no message about the disabled dependency, got\n%s", missing)
	}
	if o, err = Find(dir, Options{Main: "cmd/webhook"}); err != nil || !slices.Equal(o.Pod.Args, []string{"--hooks"}) {
		t.Errorf("--main cmd/webhook: want the arguments of its Deployment, got %v, %v", o.Pod.Args, err)
	}
	if o, err = Find(dir, Options{Deployment: "gears-webhook"}); err != nil || !slices.Equal(o.Pod.Args, []string{"--hooks"}) {
		t.Errorf("--deployment gears-webhook: want its arguments for the first program, got %v", err)
	}
	if _, err = Find(dir, Options{Deployment: "none"}); err == nil || !strings.Contains(err.Error(), "it installs: gears, gears-webhook") {
		t.Errorf("--deployment none: want a list of the Deployments, got %v", err)
	}
}

// Loading a chart with a symbolic link prints nothing.
func TestSymlinkInChart(t *testing.T) {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "Chart.yaml"), "{apiVersion: v2, name: gears, version: 1.0.0}")
	testfiles.Write(t, filepath.Join(dir, "gear.yaml"), "{apiVersion: v1, kind: ConfigMap, metadata: {name: gear}}")
	testfiles.Write(t, filepath.Join(dir, "templates/a.yaml"), `{{ .Files.Get "link.yaml" }}`)
	if err := os.Symlink("gear.yaml", filepath.Join(dir, "link.yaml")); err != nil {
		t.Fatal(err)
	}
	var printed bytes.Buffer
	defer log.SetOutput(log.Writer())
	log.SetOutput(&printed)
	if r, _, err := helm.Render(dir, ".", nil); err != nil || len(r.Objects) != 1 || printed.Len() > 0 {
		t.Errorf("want the object of the linked file, and no log output, got %v, %v and %q", r, err, &printed)
	}
}

// The samples come from documentation (Gear), a test (Wheel) and a chart (Ring). The Spring is
// synthesized.
func TestSampleSources(t *testing.T) {
	o, err := Find("testdata/charted", Options{})
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, s := range o.Samples {
		found = append(found, s.GetKind()+" "+s.GetName()+" "+s.From)
	}
	if diff := cmp.Diff([]string{"Gear whole docs/gears.md:15", "Ring ring charts/ring", "Wheel tested test/e2e/all.yaml", "Spring example "}, found); diff != "" {
		t.Fatalf("(-want +got):\n%s", diff)
	}
	if related := o.Samples[0].Related; len(related) != 1 || related[0].GetName() != "beside" {
		t.Errorf("want the ConfigMap of the Gear's code block as its related object, got %v", related)
	}
	if related := o.Samples[1].Related; len(related) != 1 || related[0].GetKind() != "Secret" {
		t.Errorf("want the chart's valid Secret as the Ring's related object, got %v", related)
	}
	spring := o.Samples[3]
	want := map[string]any{"teeth": int64(6), "size": "small", "metal": "EXAMPLE"}
	if diff := cmp.Diff(want, spring.RepositoryObject.Object["spec"]); diff != "" || !spring.Synthesized {
		t.Errorf("want a synthesized Spring with its required fields (-want +got):\n%s", diff)
	}
	if missing := strings.Join(o.Missing, "\n"); !strings.Contains(missing, "a sample of Spring") {
		t.Errorf("want a message about the synthesized sample, got\n%s", missing)
	}
}

// The chart that installs the operator provides its samples, but not the objects that are installed
// already.
func TestSamplesFromTheInstalledChart(t *testing.T) {
	const dir = "testdata/charted"
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	installed, _, err := helm.Render(dir, "charts/ring", nil)
	if err != nil {
		t.Fatal(err)
	}
	again := &locations.Contents{Dir: dir, Charts: []string{"charts/ring"}}
	if addChartSamples(again, o.CRDs, installed.Objects); len(again.Objects) != 1 || again.Objects[0].GetKind() != "Ring" {
		t.Errorf("want only the Ring, got %v", again.Objects)
	}
}

// A chart that expects a surrounding platform to supply values and named templates gets typical
// values and stub templates. One message covers all templates that still fail.
func TestChartThatExpectsAPlatform(t *testing.T) {
	files := map[string]string{
		"gears/Chart.yaml": "{apiVersion: v2, name: gears, version: 1.0.0}",
		"gears/templates/_parts.tpl": `
{{- define "isOn" }}{{ if hasKey .Values.gears "on" }}
true
{{ end }}{{ end }}
{{- define "image" }}{{ $named := index . 0 }}{{ index $named.Values.global.digests "all" (last .) }}{{ end }}
{{- define "labels" }}
app: {{ index .Values.global.digests "all" "app" }}
{{ end }}`,
		"gears/templates/settings.yaml": `{{ if eq (include "isOn" . | trim) "true" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  labels:
    {{- include "labels" . | nindent 4 }}
data:
  edition: "{{ .Values.global.platform.edition }}"
  image: {{ include "image" (list . "gear") }}
  range: {{ .Values.global.platform.podCIDR }}
  ranges: {{ join "," .Values.global.platform.serviceCIDRs }}
  every: "{{ .Values.more.settings | dig "every" "none" }}"
  certificate: "{{ .Values.more.ca | b64enc }}"
{{ end }}`,
	}
	for _, name := range []string{"a", "b", "c"} {
		files["gears/templates/"+name+".yaml"] = `{{ index .Values.global.digests "` + name + `" 1 }}`
	}
	r, _, err := helm.Render(testfiles.New(t, files), "gears", nil)
	if err != nil || len(r.Objects) != 1 {
		t.Fatalf("want the settings, got %v, %v", r, err)
	}
	want := map[string]any{"edition": "", "image": "gear", "range": "10.244.0.0/16", "ranges": "10.244.0.0/16", "every": "none", "certificate": ""}
	if diff := cmp.Diff(want, r.Objects[0].Object["data"]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	missing := strings.Join(r.Missing, "\n")
	for _, want := range []string{"3 templates of the chart gears, which fail with its default values; the first is gears/templates/", "named templates of the chart gears, which failed and were replaced by stubs: "} {
		if len(r.Missing) != 2 || !strings.Contains(missing, want) {
			t.Errorf("want %s..., got\n%s", want, missing)
		}
	}
}

// Only the hooks that helm install leaves in the cluster are installed.
func TestHelmHooks(t *testing.T) {
	var template strings.Builder
	for i, hook := range []string{"", "pre-install", "pre-upgrade, post-install", "test", "test-success", "pre-delete", "post-delete,pre-rollback", "pre-upgrade"} {
		fmt.Fprintf(&template, "---\n{{- if true -}}\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: map-%d, annotations: {helm.sh/hook: %q}}\n{{ end }}\n", i, hook)
	}
	template.WriteString("---\n{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: pre-install}}}\n")
	r, _, err := helm.Render(testfiles.New(t, map[string]string{
		"gears/Chart.yaml": "{apiVersion: v2, name: gears, version: 1.0.0}", "gears/templates/all.yaml": template.String(),
	}), "gears", nil)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"ConfigMap gears/map-0", "ConfigMap gears/map-1", "ConfigMap gears/map-2"}
	if diff := cmp.Diff(want, installedNames(&Operator{Installed: r.Objects})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Templates that fail for want of a library chart are not reported besides that chart.
func TestMissingLibraryChart(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"gears/Chart.yaml":       "{apiVersion: v2, name: gears, version: 1.0.0, dependencies: [{name: common, version: 1.0.0, repository: 'https://charts.example'}]}",
		"gears/templates/a.yaml": `name: {{ include "common.name" . }}`,
	})
	r, err := helm.RenderWith(dir, "gears", nil, "")
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Missing) != 1 || !strings.HasPrefix(r.Missing[0], "the chart common,") || !r.Partial {
		t.Errorf("want a partial chart with one message about the chart common, got %t and %q", r.Partial, r.Missing)
	}
}

func TestChartWithoutItsFileIsReported(t *testing.T) {
	o := findIn(t, map[string]string{"chart/Chart.template.yaml": "{apiVersion: v2, name: gears}", "chart/templates/operator.yaml": "{{ .Values.workload }}"})
	if want := "the chart chart, which cannot be rendered: Chart.yaml file is missing"; !strings.Contains(strings.Join(o.Missing, "\n"), want) {
		t.Errorf("want %q, got %q", want, o.Missing)
	}
}

func renderGears(t *testing.T, files map[string]string) *helm.RenderedChart {
	t.Helper()
	r, _, err := helm.Render(testfiles.New(t, files), ".", nil)
	if err != nil || len(r.Objects) == 0 {
		t.Fatalf("want objects, got %v, %v", r, err)
	}
	return r
}

func TestChartForHelm4(t *testing.T) {
	r := renderGears(t, map[string]string{
		"Chart.yaml":  "{apiVersion: v2, name: gears, version: 1.0.0}",
		"values.yaml": "mill: {size: 1, every: 1m}\n---\nmill: {size: 2}\n",
		"templates/a.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: a},
  data: {size: "{{ mustToYaml .Values.mill.size }}", every: "{{ durationSeconds .Values.mill.every }}"}}`,
	})
	if diff := cmp.Diff(map[string]string{"size": "2", "every": "60"}, r.Objects[0].Data()); diff != "" || len(r.Missing) > 0 {
		t.Errorf("got the messages %q and other data (-want +got):\n%s", r.Missing, diff)
	}
}

func TestChartOfTheFirstAPIVersionWithADependency(t *testing.T) {
	r := renderGears(t, map[string]string{
		"Chart.yaml":                  "{apiVersion: v1, name: gears, version: 1.0.0}",
		"requirements.yaml":           "dependencies: [{name: oil, version: 1.0.0, alias: grease}, {name: oil, version: 1.0.0, condition: oiled}]",
		"values.yaml":                 "{oiled: false, grease: {grade: thick}}",
		"charts/oil/Chart.yaml":       "{name: oil, version: 1.0.0}",
		"charts/oil/templates/a.yaml": `{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Chart.Name }}-{{ .Values.grade }}"}}`,
	})
	if len(r.Objects) != 1 || r.Objects[0].GetName() != "grease-thick" {
		t.Errorf("want only the ConfigMap grease-thick, got %v", r.Objects)
	}
}

// Helm words the error of a missing field as a trace, and that of a function as text/template does.
func TestFailedTemplateIsReportedOnOneLine(t *testing.T) {
	for action, want := range map[string]string{
		`{{ include "teeth" . }}`:     `at <.Release.Gear.Teeth>: nil pointer evaluating interface {}.Teeth. To supply`,
		`{{ index .Release.Gear 1 }}`: `at <index .Release.Gear 1>: error calling index: index of untyped nil. To supply`,
		`{{ fail "no\nteeth" }}`:      `which was left empty: no. To supply`,
	} {
		r := renderGears(t, map[string]string{
			"Chart.yaml":       "{apiVersion: v2, name: gears, version: 1.0.0}",
			"templates/_a.tpl": `{{ block "teeth" . }}{{ .Release.Gear.Teeth }}{{ end }}`, // no stub replaces a block
			"templates/a.yaml": action,
			"templates/b.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: b}}",
		})
		if len(r.Missing) != 1 || !strings.Contains(r.Missing[0], want) || strings.Contains(r.Missing[0], "\n") {
			t.Errorf("%s: want one line with %q, got %q", action, want, r.Missing)
		}
	}
}

func TestGeneratedCertificatesOfAChartStayValid(t *testing.T) {
	for _, algorithm := range []string{"ecdsa", "ed25519"} {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"Chart.yaml": "{apiVersion: v2, name: gears, version: 1.0.0}",
			"templates/ca.yaml": `{{ $ca := genCAWithKey "ca" 1 (genPrivateKey "` + algorithm + `") }}
{apiVersion: v1, kind: Secret, metadata: {name: ca}, data: {ca.crt: {{ b64enc $ca.Cert }}, ca.key: {{ b64enc $ca.Key }} }}`,
		} {
			path := filepath.Join(dir, "gears", name)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var renders []map[string]string
		for range 2 {
			chart, err := helm.RenderWith(dir, "gears", nil, "")
			if err != nil {
				t.Fatal(err)
			}
			renders = append(renders, chart.Objects[0].Data())
		}
		if _, err := tls.X509KeyPair([]byte(renders[0]["ca.crt"]), []byte(renders[0]["ca.key"])); err != nil || !reflect.DeepEqual(renders[0], renders[1]) {
			t.Errorf("%s: got %v and the error %v, want the same valid pair twice", algorithm, renders, err)
		}
	}
}
