package pipeline

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// Focus selects the kinds that lead to the changed code, unless the user has chosen kinds or scenarios. It must precede every
// run. A pipeline with another installation inherits the selection, and so does a base that is opened afterwards.
func (p *Pipeline) Focus(code *coverage.ChangedCode) {
	s := p.Subject
	if s.Selected.IsNarrow() {
		return
	}
	if s.Choice.Focus = focusOf(s.Operator, code); len(s.Choice.Focus.Kinds) == 0 {
		return
	}
	lacking := s.Choice.Focus.Apply(s.Operator)
	var kinds []string
	for _, sample := range s.Operator.Samples {
		if slices.Contains(s.Choice.Focus.Kinds, sample.GetKind()) {
			kinds = append(kinds, sample.GetKind()+" ("+cmp.Or(sample.From, "synthesized")+")")
		}
	}
	if len(kinds) > 0 && len(s.Operator.Samples)+len(s.Operator.Unselected) > 1 {
		p.Log.Notify(render.Samples, "for the changed code: "+strings.Join(kinds, ", "))
	}
	if len(lacking) > 0 {
		p.Log.Notifyf(render.Missing, "a sample of %s for the changed code: add one with its CRD, or write a scenario", strings.Join(lacking, ", "))
	}
	p.Chooser.Err = cmp.Or(p.Chooser.Err, p.Scratch.WriteInputs()) // the samples decide about the namespaces
}

// KindsOf returns the kinds that lead to some changed code, or nil if any kind may lead to a part of that code.
func KindsOf(o *discover.Operator, code *coverage.ChangedCode) []string {
	if focus := focusOf(o, code); focus.Only {
		return focus.Kinds
	}
	return nil
}

// focusOf returns the kinds that lead to the changed functions. Other kinds stay if the change may affect them too.
func focusOf(o *discover.Operator, code *coverage.ChangedCode) discover.Focus {
	focus := discover.Focus{Only: len(code.Unmapped) == 0 && !slices.ContainsFunc(code.Others, mayInstall)}
	var functions [2][]coverage.Position
	for _, f := range code.Functions {
		side := coverage.Head
		if f.Versions[side] == nil {
			side = coverage.Base
		}
		functions[side] = append(functions[side], f.Position)
	}
	isServed := func(name string) bool {
		kind, served := o.KindCalled(name)
		return served && kind.Kind == name
	}
	hasSample := func(kind string) bool {
		return slices.Contains(o.Unselected, kind) || slices.ContainsFunc(o.Samples, func(s discover.Sample) bool { return s.GetKind() == kind })
	}
	for _, side := range []coverage.Side{coverage.Head, coverage.Base} {
		if len(functions[side]) > 0 {
			kinds, complete := coverage.NewTriggers(code.Programs[side], isServed, hasSample).Kinds(functions[side])
			kinds = slices.DeleteFunc(kinds, func(kind string) bool { return slices.Contains(focus.Kinds, kind) })
			focus.Kinds, focus.Only = append(focus.Kinds, kinds...), focus.Only && complete
		}
	}
	return focus
}

// mayInstall reports whether a changed file may be part of the CRDs or of the installation.
func mayInstall(file string) bool { return path.Ext(file) != ".md" }
