package discover

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// CRDs, Deployments and samples are found in each form that kubectl accepts.
func TestManifestFormats(t *testing.T) {
	asJSON := func(text string) string {
		var content any
		if err := yaml.Unmarshal([]byte(text), &content); err != nil {
			t.Fatal(err)
		}
		indented, _ := json.MarshalIndent(content, "", "\t")
		return strings.ReplaceAll(string(indented), "/", `\/`)
	}
	const other = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n"
	for file, convert := range map[string]func(string) string{
		"plain.json":  asJSON,
		"stream.json": func(text string) string { return asJSON(other) + "\n" + asJSON(text) },
		"list.json": func(text string) string {
			return `{"apiVersion": "v1", "kind": "List", "items": [` + asJSON(text) + "]}"
		},
		"bom.json":   func(text string) string { return "\ufeff" + asJSON(text) },
		"upper.YAML": func(text string) string { return text },
		"empty.yml":  func(text string) string { return "---\n---\n" + other + "--- # next\n" + text + "---\n" },
		"crlf.yaml":  func(text string) string { return strings.ReplaceAll(other+"---\n"+text, "\n", "\r\n") },
		"utf16.yaml": func(text string) string {
			encoded, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
			return encoded
		},
	} {
		o, err := Find(testfiles.New(t, map[string]string{
			"main.go":                mainFile,
			"crds/" + file:           convert(crdYAML("Gear", "gears.io")),
			"deploy/" + file:         convert(operatorDeployment),
			"config/samples/" + file: convert("apiVersion: gears.io/v1\nkind: Gear\nmetadata: {name: a}\nspec: {teeth: 12}\n"),
		}), Options{})
		if err != nil || len(o.Samples) != 1 || len(o.Missing) > 0 || o.Source != filepath.Join("deploy", file) {
			t.Errorf("%s: want an installation and one sample, got %+v, %v", file, o, err)
		} else if diff := cmp.Diff(map[string]any{"teeth": int64(12)}, o.Samples[0].RepositoryObject.Object["spec"]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", file, diff)
		}
	}
}

// An expression that a controller evaluates is not mistaken for a Helm template.
func TestTemplates(t *testing.T) {
	for value, isTemplate := range map[string]bool{
		"{{ .Values.url }}": true, "{{- include \"url\" . }}": true, "{{URL}}": true,
		"${{ outputs.url }}": false, "http://{{args.url}}": false, "{{ steps['url'] }}": false,
	} {
		text := fmt.Appendf(nil, "apiVersion: a/v1\nkind: Widget\nspec:\n  url: |\n    at %s\n", value)
		if got := len(objects.ParseConcrete("", text)) == 0; got != isTemplate {
			t.Errorf("%s: want a template: %v, got %v", value, isTemplate, got)
		}
	}
	if all := objects.ParseConcrete("", []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {url: \"{{.Name}}\"}}")); len(all) != 1 {
		t.Error("want the ConfigMap to be kept: its data is a template for the program")
	}
}
