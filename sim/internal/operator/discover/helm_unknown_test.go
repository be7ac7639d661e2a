package discover

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/helm"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

var chartOfManyValues = map[string]string{
	"chart/Chart.yaml": `{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [
  {name: cache, version: 1.0.0, alias: sessions, condition: sessions.enabled, tags: [storage]},
  {name: common, version: 1.0.0}, {name: absent, version: 1.0.0, repository: "https://charts.example"}]}`,
	"chart/values.yaml": `
fastMode: false
unused: 1
image: {tag: v1}
podAnnotations: {}
nodeSelector: {os: linux}
webhook: {enabled: false, resources: {limits: {cpu: 1}}, labels: {a: b}, probe: {path: /}}
banner: "{{ .Values.greeting }}"
`,
	"chart/values.schema.json": `{"properties": {"documented": {}, "ports": {"properties": {"http": {}}, "additionalProperties": {"type": "integer"}}}}`,
	"chart/files/config.txt":   `{{ .Values.ofFile }}`,
	"chart/templates/_names.tpl": `{{ define "name" }}{{ .context.Values.nameOverride | default "shop" }}{{ end }}
{{ define "probe" }}{{ .period }}{{ end }}`,
	"chart/templates/manager.yaml": `
{{ $image := .Values.image | default dict }}{{ $image.tag }} {{ $image.digest }} {{ (.Values.image).registry }}
{{ include "name" (dict "context" $) }} {{ include "other" (dict "Values" .Values) }} {{ index .Values "log-level" }}
{{ with .Values.nodeSelector }}{{ toYaml . }}{{ end }}
{{ if and .Values.webhook .Values.webhook.enabled }}
  {{ with .Values.webhook }}{{ .port }} {{ .resources | toYaml }} {{ include "probe" .probe }} {{ $.Values.timeout }}{{ end }}
  {{ range $name, $value := .Values.webhook.labels }}{{ $value }}{{ end }}
{{ end }}`,
	"chart/charts/cache/Chart.yaml":          "{apiVersion: v2, name: cache, version: 1.0.0}",
	"chart/charts/cache/values.yaml":         "memory: 1Gi",
	"chart/charts/cache/templates/pod.yaml":  "{{ .Values.eviction }}",
	"chart/charts/common/Chart.yaml":         "{apiVersion: v2, name: common, version: 1.0.0, type: library}",
	"chart/charts/common/templates/_lib.tpl": `{{ define "labels" }}{{ .Values.commonLabels | toYaml }}{{ end }}`,
}

func TestKeysThatAChartDoesNotKnow(t *testing.T) {
	dir := testfiles.New(t, chartOfManyValues)
	for values, want := range map[string]string{
		"{fastmode: true, unused: 2}":            "fastmode fastMode",
		"{FASTMODE: true}":                       "FASTMODE fastMode",
		"{image: {tga: v2}}":                     "image.tga image.tag",
		"{tag: v2}":                              "tag image.tag",
		"{webhok: {enabled: true, port: 1}}":     "webhok webhook",
		"{webhook: {prot: 1}}":                   "webhook.prot webhook.port",
		"{sessions: {memroy: 2Gi}}":              "sessions.memroy sessions.memory",
		"{shop: {fastmode: true}, wrappers: 1}":  "shop.fastmode shop.fastMode",
		"{somethingElse: 1, image: {xyzzy: {}}}": "image.xyzzy, somethingElse",

		"{fastMode: false, podAnnotations: {a: b}, nodeSelector: {zone: a}, global: {any: 1}}":                     "",
		"{image: {digest: a, registry: b}, nameOverride: a, log-level: debug, timeout: 1s}":                        "",
		"{webhook: {port: 1, resources: {requests: {memory: 1}}, labels: {c: d}, probe: {period: 1}}}":             "",
		"{sessions: {enabled: true, memory: 2Gi, eviction: a, global: {b: c}}, tags: {storage: true}}":             "",
		"{absent: {any: 1}, commonLabels: {a: b}, documented: 1, ports: {grpc: 1}}":                                "",
		`{greeting: a, ofFile: b, own: c, podAnnotations: {a: "{{ .Values.own }}"}, image: null, nodeSelector: 1}`: "",
	} {
		file := filepath.Join(dir, "user.yaml")
		testfiles.Write(t, file, values)
		user, err := helm.ReadValues([]string{file})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, unknown := range helm.UnknownValues(dir, "chart", user) {
			got = append(got, strings.TrimSpace(unknown.Path+" "+unknown.Nearest))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q, want %q", values, got, want)
		}
	}
}
