package objectlog

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// An instant is a time, or the moment after one of the steps of that time.
type instant struct {
	at    time.Duration
	steps int
}

func atTime(at time.Duration) instant { return instant{at, math.MaxInt} }

func (l *ObjectLog) afterStep(number int) instant { return instant{l.Steps[number-1].At, number} }

func (i instant) follows(w *WrittenRevision) bool { return w.At <= i.at && w.Position < i.steps }

func (i instant) String() string { return check.FormatTime(i.at) }

// instant returns the instant that ObjectQuery.At names.
func (l *ObjectLog) instant(at string) (instant, error) {
	if at == "" && l.LastStep > 0 {
		return l.afterStep(l.LastStep), nil
	}
	if at == "" {
		return atTime(l.To), nil
	}
	if step := l.stepNamed(at); step > 0 {
		return l.afterStep(step), nil
	}
	if slices.ContainsFunc(l.Events, func(e LoggedEvent) bool { return e.Name == at }) {
		return instant{}, fmt.Errorf("the event %q never happened in this run: give a time instead", at)
	}
	if d, err := time.ParseDuration(at); err == nil {
		if d < l.From || d > l.To {
			return instant{}, fmt.Errorf("expected a time from %s to the end of the run at %s, found %s", check.FormatTime(l.From), check.FormatTime(l.To), at)
		}
		return atTime(d), nil
	}
	if step, err := strconv.Atoi(at); err == nil {
		if step < 1 || step > len(l.Steps) {
			return instant{}, fmt.Errorf("expected a step from 1 to %d, found %s: show --steps numbers them, and a time needs a unit", len(l.Steps), at)
		}
		return l.afterStep(step), nil
	}
	return instant{}, fmt.Errorf("expected %s, found %q", l.instantForms(), at)
}

// stepNamed returns the number of the step of an event or a decision point, or 0. Each test counts its own decision
// points, so the name is one of the last test.
func (l *ObjectLog) stepNamed(name string) int {
	for _, e := range l.Events {
		if e.Name == name && e.Step > 0 {
			return e.Step
		}
	}
	for i, s := range slices.Backward(l.Steps) {
		if s.Point.String() == name {
			return i + 1
		}
	}
	return 0
}

func (l *ObjectLog) instantForms() string {
	var names []string
	for _, e := range l.Events {
		if !slices.Contains(names, e.Name) {
			names = append(names, e.Name)
		}
	}
	const forms = "a time such as 5s, a step's number (show --steps) or its decision point (show --points)"
	if len(names) == 0 {
		return forms
	}
	return forms + ", or a named event of the timeline (" + strings.Join(names, ", ") + ")"
}
