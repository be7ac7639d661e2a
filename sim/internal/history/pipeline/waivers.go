package pipeline

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// ReportWaivers names the baseline entries whose failures the project's ignore entries hide, and the ignore
// entries for a kind that the cluster does not have.
func (s *Conclusion) ReportWaivers() {
	for _, k := range s.Triage.Findings.Baseline {
		if s.Triage.Findings.Waived[k.ID] && !s.Triage.Findings.Found(k) {
			s.Log.Notifyf(render.Warning, "the baseline's entry %s is not fixed, but hidden by ignore in %s: remove one of the two", k.ID, s.Subject.ProjectPath())
		}
	}
	if len(s.Subject.Project.Ignore) == 0 {
		return
	}
	var kinds []string
	for _, k := range packs.Simulator().Catalog().Kinds {
		kinds = append(kinds, k.Kind)
	}
	for _, crd := range s.Subject.Operator.CRDs {
		kinds = append(kinds, jsonobj.String(crd.Object, "spec", "names", "kind"))
	}
	for _, w := range s.Subject.Project.Ignore {
		if hint, unknown := unknownKind(w, kinds); unknown {
			s.Log.Notifyf(render.Warning, "ignore in %s names the kind %q, which the cluster does not have%s", s.Subject.ProjectPath(), w.Kind, hint)
		}
	}
}

// unknownKind reports whether a waiver covers none of the kinds, whatever its group, and suggests one.
func unknownKind(w oracle.Waiver, kinds []string) (hint string, unknown bool) {
	name, _, _ := strings.Cut(w.Kind, ".")
	if slices.ContainsFunc(kinds, func(kind string) bool { return oracle.Waiver{Kind: name}.Covers(kind, "") }) {
		return "", false
	}
	if nearest := syntax.NearestWord(name, kinds); nearest != "" {
		hint = "; did you mean " + nearest + "?"
	}
	return hint, true
}
