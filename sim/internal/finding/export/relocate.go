package export

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
)

// A relocation maps the namespaces of a finding to those of its plan.
type relocation map[string]string

// relocate lists the namespaces in which the steps write. With move, it gives them names that no cluster has.
func (p *planner) relocate(move bool) {
	to := relocation{}
	for _, s := range p.steps {
		namespace := s.ref.Namespace
		if s.kind == "Namespace" {
			namespace = s.ref.Name
		}
		if namespace == "" || s.verb == await || to[namespace] != "" {
			continue
		}
		if to[namespace] = namespace; move {
			to[namespace] = fmt.Sprintf("repro-%.3x", sha256.Sum256([]byte(p.about+p.claim+namespace)))
		}
		p.namespaces = append(p.namespaces, to[namespace])
	}
	for _, steps := range [][]step{p.steps, p.release} {
		for i := range steps {
			to.probe(&steps[i].probe)
			steps[i].body = to.value("", steps[i].body)
			if manifest, is := steps[i].body.(map[string]any); is && steps[i].verb == create {
				delete(manifest, "status")
			}
		}
	}
	to.probe(&p.want)
	if p.found = to.text(strings.TrimSuffix(p.want.path, "}"), p.found); p.otherwise != nil {
		to.probe(p.otherwise)
	}
}

func (to relocation) probe(p *probe) {
	if p.kind == "Namespace" {
		p.ref.Name = to.text("namespace", p.ref.Name)
		if p.path == namePath {
			p.value = to.text("namespace", p.value)
		}
	}
	p.ref.Namespace = to.text("namespace", p.ref.Namespace)
	p.value = to.text(strings.TrimSuffix(p.path, "}"), p.value)
}

// value returns a copy of the value of a field, in which references to the namespaces are replaced.
func (to relocation) value(field string, value any) any {
	switch v := value.(type) {
	case string:
		return to.text(field, v)
	case []any:
		all := slices.Clone(v)
		for i := range all {
			all[i] = to.value(field, all[i])
		}
		return all
	case map[string]any:
		all := make(map[string]any, len(v))
		for key, inner := range v {
			all[key] = to.value(key, inner)
		}
		return all
	}
	return value
}

// text replaces a namespace in the places where Kubernetes' conventions put one: in a field such as namespace or
// targetNamespaces, and in the DNS name of a Service. Elsewhere "default" is only a word.
func (to relocation) text(field, text string) string {
	if moved := to[text]; moved != "" && strings.HasSuffix(strings.TrimSuffix(strings.ToLower(field), "s"), "namespace") {
		return moved
	}
	for from, moved := range to {
		text = strings.ReplaceAll(text, "."+from+".svc", "."+moved+".svc")
	}
	return text
}
