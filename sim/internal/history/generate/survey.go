package generate

import (
	"reflect"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

const (
	// The time between the edits of a survey is between these bounds. The shorter lets a StatefulSet replace its pods
	// one by one.
	minInterval, maxInterval = 2 * time.Minute, 5 * time.Minute
	// unconvergedInterval applies to an object that never converges. Within it, client-go retries a failing reconcile
	// 13 times.
	unconvergedInterval = 45 * time.Second
	// editsPerRun is how many edits of a survey count as one history.
	editsPerRun = 10
)

// These bound the values that the operator does not accept and that get histories: in all, and with the
// same error and effect.
const (
	maxInvalidValues = 12
	maxAlikeValues   = 2
)

// surveyOf returns the history that makes the edits of some probes, one after another.
func (v *surveyor) surveyOf(probes []probe) action.History {
	h := action.History{Interval: v.subject.creation.interval}
	for _, p := range probes {
		for _, state := range p.states {
			h.Steps = append(h.Steps, action.Step{Action: action.Edit{Changes: state}})
		}
		h.Steps = append(h.Steps, action.Step{Action: action.Revert{}})
	}
	return h
}

// read queues the histories that follow from the run r of the survey h, which may be nil. It reports nothing
// itself. It returns the probes that need another survey: the halves of groups, and those that did not start from a
// working object. The first probe is always dealt with.
func (v *surveyor) read(t *loop.T, probes []probe, h action.History, r *run.Result) (again []probe) {
	s := v.subject
	s.Tally.Histories++
	if why := skipReason(r); why == Unloadable || why == Inconclusive || len(r.Trace.Steps) == 0 {
		if len(probes) == 1 && len(probes[0].members) > 0 && why != Inconclusive {
			return v.halves(probes[0])
		}
		if len(probes) == 1 || why == Inconclusive {
			s.Tally.Skipped[why]++
			return nil
		}
		return append(v.survey(t, [][]probe{probes[:len(probes)/2]}), probes[len(probes)/2:]...)
	}
	s.worlds.followReferences(probes, r)
	before, windows := v.windowsOf(r, h.Script(&s.Target).Starts)
	working, tooLarge := true, false
	for i, p := range probes {
		own := windows[:len(p.states)+1]
		last := own[len(own)-1]
		switch {
		case i > 0 && (!own[0].reached || !working || tooLarge):
			again = append(again, p)
		case len(p.members) > 0 && own[0].rejected:
			again = append(again, v.splitRejected(p, own[0].rejection)...)
		case len(p.members) > 0 && own[0].refused():
			for _, half := range v.halves(p) {
				half.endsSurvey = own[0].broke || own[0].tooLarge || last.troubled
				again = append(again, half)
			}
		default:
			v.evaluate(p, before, own)
		}
		before, windows, working = last.state, windows[len(own):], !last.troubled && !last.broke
		tooLarge = tooLarge || slices.ContainsFunc(own, func(w window) bool { return w.tooLarge })
	}
	return again
}

// evaluate queues what follows from one probe. before is the state before it, and windows has one entry
// for each of its edits and for the return to the sample.
func (v *surveyor) evaluate(p probe, before oracle.State, windows []window) {
	s := v.subject
	states := slices.Concat([][]delta.FieldChange{nil}, p.states, [][]delta.FieldChange{nil})
	ends := []oracle.State{before}
	from, working, changes := states[0], true, 0
	if p.field != nil {
		v.alone[p.field] = true
		s.contractor.noteFieldEdit(p.field, before, &windows[0])
	}
	for i, w := range windows {
		e, evaluated := action.Transition{From: from, To: states[i+1]}, true
		ends = append(ends, w.state)
		earlier := slices.IndexFunc(states, func(state []delta.FieldChange) bool { return reflect.DeepEqual(state, e.To) })
		switch {
		case !w.reached || !w.applied && !w.rejected:
			continue
		case w.rejected:
			s.Tally.Skipped[Rejected]++
			if i == 0 {
				v.createInstead(e.To)
			}
			continue
		case w.tooLarge:
			s.Tally.Skipped[TooLarge]++
			return
		case w.broke:
			s.queueHistory(action.Urgent, e.History())
			return
		case w.troubled && e.To != nil:
			v.invalid(e, &w)
		case w.troubled || earlier <= i && len(oracle.Compare(ends[earlier], w.state, s.campaign.Waivers)) > 0:
			v.suspect(e)
		case earlier <= i || p.detail && i == 0 && !p.present: // a survey has shown what this edit does
		case working && (!p.detail || changes == 0 || w.effect != p.effect):
			changes++
			v.collectProbe(p, e, w.effect)
			v.noteEffect(e, &w)
			evaluated = false // it counts once its batch has run
		}
		if evaluated {
			s.Tally.try(e.To)
		}
		from, working = e.To, !w.troubled
	}
	if first := windows[0]; p.field != nil && first.applied && (first.effect != "" || first.troubled || len(p.field.Values) > 2 || p.field.Present) {
		if details := detailProbe(p.field); len(details.states) > 0 {
			details.effect = first.effect
			v.details = append(v.details, details)
		}
	}
}

// suspect queues a history of its own for an edit that seems to leave something behind. The first few are
// urgent. Most of the others will turn out to have the same cause, and can wait.
func (v *surveyor) suspect(e action.Transition) {
	priority := action.Environment
	v.suspects++
	if v.suspects <= maxUrgentSuspects {
		priority = action.Corrections
	}
	v.subject.queueHistory(priority, e.History())
}

const maxUrgentSuspects = 12

// invalid handles an edit after which the object does not work. That is a bug if an object that is created
// with the value does work, or if it does not recover once the value is corrected. Of the edits with the
// same error and effect, only the first few get histories.
func (v *surveyor) invalid(e action.Transition, w *window) {
	s := v.subject
	s.Tally.Skipped[Invalid]++
	s.contractor.noteFailingEdit(e.To, w.cause)
	alike := w.cause + "\n" + w.effect
	v.troubles[alike]++
	if v.troubles[alike] > maxAlikeValues || v.invalids >= maxInvalidValues {
		return
	}
	v.invalids++
	s.queueHistory(action.OtherSamples, e.History())
	s.queueHistory(action.FieldDetails, action.Transition{From: e.To}.History())
}

// maxRacyEdits is how many edits with different effects are also tried at other times.
const maxRacyEdits = 3

// noteEffect follows up on an edit whose effect is new: it joins the actions of chains, and a child of a
// new kind gets its own histories.
func (v *surveyor) noteEffect(e action.Transition, w *window) {
	s := v.subject
	if e.From != nil || w.effect == "" {
		return
	}
	act := action.Edit{Changes: e.To}
	s.Novel.addIfNovel(action.Sequence(act), w.units)
	for _, kind := range w.created {
		if !v.kinds[kind] && !s.creation.Kinds[kind] {
			v.kinds[kind] = true
			s.branch(e.To, action.Environment)
			s.worlds.consider(action.Inputs, [][]delta.FieldChange{e.To})
		}
	}
	v.optional.queueUpdate(e.To, w.children)
	s.worlds.considerBlock(e.To)
	if v.effects[w.effect] {
		return
	}
	v.effects[w.effect] = true
	s.actions = append(s.actions, act, act, action.Revert{}) // users edit more often than nodes fail
	if len(v.effects) <= maxRacyEdits {
		for _, h := range slices.Concat(s.OtherTimings(action.Sequence(act)), s.OtherTimings(action.Sequence(act, action.Revert{}))[1:]) {
			s.queueHistory(action.Timings, h)
		}
	}
}
