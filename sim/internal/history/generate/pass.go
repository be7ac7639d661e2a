package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxSurveySteps bounds the edits of one survey, and minSurveySteps is how many a survey gets before the rest is left
// to another.
const minSurveySteps, maxSurveySteps = 12, 40

// minEarlyBatch is the number of fields for which a history does not wait until the last wave has ended.
const minEarlyBatch = 12

// start spawns the task that surveys some probes.
func (v *surveyor) start(priority action.Priority, probes []probe) {
	if len(probes) > 0 {
		v.subject.later(priority, func(t *loop.T) { v.pass(t, priority, probes) })
	}
}

// pass surveys some probes in waves, and queues the histories for their edits. The surveys of a wave do not depend on
// each other, so they run side by side. The probes that a wave could not evaluate make up the next wave.
func (v *surveyor) pass(t *loop.T, priority action.Priority, probes []probe) {
	for len(probes) > 0 {
		// The probes behind one that ends its survey would have to wait for yet another wave.
		endsSurvey := func(p probe) bool { return p.endsSurvey }
		wave := slices.Concat(
			v.divide(slices.DeleteFunc(slices.Clone(probes), endsSurvey)),
			v.divide(slices.DeleteFunc(probes, func(p probe) bool { return !endsSurvey(p) })),
		)
		t.Reorder(v.subject.nextTurn(priority))
		probes = v.survey(t, wave)
		v.queueCreations(priority, v.rejected, minMixedBatch)
		v.rejected = nil
		if len(probes) > 0 {
			v.queueBatches(priority, minEarlyBatch)
		}
	}
	v.queueBatches(priority, 0)
	details := v.details
	v.details = nil
	v.start(action.FieldDetails, details)
}

// divide returns the probes of each survey.
func (v *surveyor) divide(probes []probe) (surveys [][]probe) {
	size := maxSurveySteps
	if v.costly { // a probe has two steps, so this gives a small wave a survey for each of two cores
		size = min(max(len(probes)+1, minSurveySteps), maxSurveySteps)
	}
	for len(probes) > 0 {
		n, steps := 0, 0
		for ; n < len(probes) && (n == 0 || steps+len(probes[n].states)+1 <= size); n++ {
			steps += len(probes[n].states) + 1
		}
		surveys, probes = append(surveys, probes[:n]), probes[n:]
	}
	return surveys
}

// survey runs a wave of surveys, and returns the probes that need another.
func (v *surveyor) survey(t *loop.T, wave [][]probe) (again []probe) {
	s, done := v.subject, 0
	var cases []loop.Case
	for _, probes := range wave {
		h := v.surveyOf(probes)
		cases = append(cases, s.counted(h, 1+len(h.Steps)/editsPerRun))
	}
	for c, r := range t.Each(slices.Values(cases)) {
		if wasLeftOut(r) {
			break
		}
		again, done = append(again, v.read(t, wave[done], *c.History, usable(r))...), done+1
	}
	if done < len(wave) {
		s.agenda.leftOut = true
		return nil
	}
	return again
}
