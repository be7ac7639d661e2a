package histories

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
)

// maxSurveySteps bounds the edits of one survey, and minSurveySteps is how many a survey gets before the rest is left
// to another.
const minSurveySteps, maxSurveySteps = 12, 40

// A pass surveys some probes in waves. The surveys of a wave do not depend on each other, so they can run side by
// side. The probes that a wave could not evaluate make up the next wave.
type pass struct {
	surveyor *surveyor
	priority history.Priority
	// running counts the surveys of the current wave that have not ended.
	running int
	next    []probe
}

// start queues as many surveys as the probes need, and then the histories for their edits.
func (v *surveyor) start(priority history.Priority, probes []probe) {
	if len(probes) > 0 {
		(&pass{surveyor: v, priority: priority}).queueWave(probes)
	}
}

func (p *pass) queueWave(probes []probe) {
	size := maxSurveySteps
	if p.surveyor.costly { // a probe has two steps, so this gives a small wave a survey for each of two cores
		size = min(max(len(probes)+1, minSurveySteps), maxSurveySteps)
	}
	for len(probes) > 0 {
		n, steps := 0, 0
		for ; n < len(probes) && (n == 0 || steps+len(probes[n].states)+1 <= size); n++ {
			steps += len(probes[n].states) + 1
		}
		p.queueSurvey(probes[:n])
		probes = probes[n:]
	}
}

func (p *pass) queueSurvey(probes []probe) {
	v := p.surveyor
	p.running++
	v.subject.queue.add(task{priority: p.priority, history: new(v.surveyOf(probes)), do: func(ctx context.Context) error {
		again, err := v.survey(ctx, probes)
		p.next, p.running = append(p.next, again...), p.running-1
		if p.running == 0 {
			p.endWave()
		}
		return err
	}})
}

// minEarlyBatch is the number of fields for which a history does not wait until the last wave has ended.
const minEarlyBatch = 12

// endWave queues the histories for the edits so far, and the next wave if there is one.
func (p *pass) endWave() {
	v, next := p.surveyor, p.next
	p.next = nil
	v.queueCreations(p.priority, v.rejected, minMixedBatch)
	v.rejected = nil
	if len(next) > 0 {
		v.queueBatches(p.priority, minEarlyBatch)
		// The probes behind one that ends its survey would have to wait for yet another wave.
		endsSurvey := func(p probe) bool { return p.endsSurvey }
		p.queueWave(slices.DeleteFunc(slices.Clone(next), endsSurvey))
		p.queueWave(slices.DeleteFunc(next, func(p probe) bool { return !endsSurvey(p) }))
		return
	}
	v.queueBatches(p.priority, 0)
	details := v.details
	v.details = nil
	v.start(history.FieldDetails, details)
}
