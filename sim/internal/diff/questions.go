package diff

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// withdrawQuestions leaves the asker only the questions that block the change, so that no next step refers to another. The
// reports keep all questions.
func (c *OperatorPair) withdrawQuestions(r *DiffResult) {
	asker := c.Head.Asker
	if len(asker.Asked) == 0 {
		return
	}
	open := &coverage.ChangedCode{Programs: c.Sheet.Code.Programs, Functions: c.Sheet.Unanswered()}
	kinds := pipeline.KindsOf(c.Head.Subject.Operator, open)
	isAnswered := len(open.Functions) == 0 && len(c.Sheet.Examples) > 0
	if len(kinds) == 0 && !isAnswered { // any kind may lead to the change
		return
	}
	blocking, others := asker.About(kinds...)
	if len(blocking) == 0 && r.Planned.Result() == verdict.Unfinished { // any answer may give a verdict
		return
	}
	asker.Asked = blocking
	r.Withdrawn = others
}

// withdrawnSections counts the questions that are not asked.
func (r *DiffResult) withdrawnSections() []render.Section {
	if len(r.Withdrawn) == 0 {
		return nil
	}
	return []render.Section{{Label: "not asked", Text: "--verbose has " + render.Plural(len(r.Withdrawn), "question") + " that the changed code does not wait for"}}
}
