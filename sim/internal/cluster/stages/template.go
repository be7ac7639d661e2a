package stages

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"strings"
	texttemplate "text/template"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// A template renders YAML from an object.
type template struct {
	text  *texttemplate.Template
	place string
}

// template parses the template of a patch and rejects each unsupported function that it calls.
func (l *loader) template(s *Stage, p *patch) {
	parseWithout := func(names ...string) (*texttemplate.Template, error) {
		all := maps.Clone(sprigFunctions)
		maps.DeleteFunc(all, func(name string, _ any) bool { return slices.Contains(names, name) })
		return texttemplate.New(s.name).Funcs(all).Funcs(functions(&subject{})).Parse(strings.TrimSpace(p.Template))
	}
	names := slices.Sorted(maps.Keys(unsupported))
	parsed, err := parseWithout(names...)
	if err == nil {
		s.templates[p.Template] = &template{parsed, s.place}
		return
	}
	if _, err := parseWithout(); err != nil {
		l.report("spec", "invalid template: %v", err)
		return
	}
	for _, name := range names {
		if _, err := parseWithout(name); err != nil {
			l.report("spec", "template function %q is not supported, because %s: use a fixed value", name, unsupported[name])
		}
	}
}

// json renders the template and converts the result to JSON.
func (t *template) json(s *subject) ([]byte, error) {
	text, err := t.text.Clone() // concurrent runs share t.text, and each has its own clock
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	// The stored object is shared, and functions such as set and merge modify their argument.
	if err := text.Funcs(functions(s)).Execute(&out, runtime.DeepCopyJSON(s.content)); err != nil {
		return nil, fmt.Errorf("%s: %w", t.place, err)
	}
	made, err := yaml.YAMLToJSON(out.Bytes())
	if err != nil {
		return nil, fmt.Errorf("%s: the template makes no YAML: %w", t.place, err)
	}
	return made, nil
}

// nodeIP is the address that templates get for every node.
const nodeIP = "10.0.0.1"

// functions returns KWOK's own template functions, and those of sprig that use the run's clock and seed.
func functions(s *subject) texttemplate.FuncMap {
	all := timeFunctions(s.now)
	maps.Copy(all, randomFunctions(s.rand))
	all["Now"] = func() string { return s.now.UTC().Format(time.RFC3339Nano) }
	all["StartTime"] = func() string { return s.started.UTC().Format(time.RFC3339Nano) }
	all["Version"] = func() string { return "simulated" }
	all["Quote"], all["YAML"], all["NodeConditions"] = quote, indented, nodeConditions
	all["NodeIP"] = func() string { return nodeIP }
	all["NodeName"] = func() string { return "" }
	all["NodePort"] = func() int { return 0 }
	all["NodeIPWith"] = func(any) string { return nodeIP }
	all["NodeIPsWith"] = func(any) []string { return []string{nodeIP} }
	all["PodIP"], all["PodIPWith"] = func() string { return podIP("", false, "", "", "") }, podIP
	all["PodIPsWith"] = func(node any, host bool, uid, name, namespace string) []string {
		return []string{podIP(node, host, uid, name, namespace)}
	}
	return all
}

// podIP derives a pod's IP from its UID. The address is stable, and collisions are unlikely.
func podIP(_ any, host bool, uid, name, namespace string) string {
	if host {
		return nodeIP
	}
	h := fnv.New32a()
	h.Write([]byte(cmp.Or(uid, namespace+"/"+name)))
	n := h.Sum32()
	return fmt.Sprintf("10.%d.%d.%d", 1+n>>16%250, n>>8%256, 1+n%254)
}

// quote formats a value as a quoted YAML string.
func quote(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return strconv.Quote(fmt.Sprint(v))
	}
	if _, isText := v.(string); isText {
		return string(text)
	}
	return strconv.Quote(string(text))
}

// indented formats a value as YAML, indented by two spaces per level.
func indented(v any, levels ...int) (string, error) {
	text, err := yaml.Marshal(v)
	if err != nil || len(levels) != 1 || levels[0] <= 0 {
		return string(text), err
	}
	return strings.ReplaceAll("\n"+string(text), "\n", "\n"+strings.Repeat("  ", levels[0])), nil
}

// nodeConditions returns the conditions of a healthy node.
func nodeConditions() []any {
	var all []any
	for _, c := range [][4]string{
		{"Ready", "True", "KubeletReady", "kubelet is posting ready status"},
		{"MemoryPressure", "False", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"},
		{"DiskPressure", "False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"},
		{"PIDPressure", "False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"},
		{"NetworkUnavailable", "False", "RouteCreated", "RouteController created a route"},
	} {
		all = append(all, map[string]any{"type": c[0], "status": c[1], "reason": c[2], "message": c[3]})
	}
	return all
}
