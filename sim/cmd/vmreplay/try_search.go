package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/tree/operator"
)

// glance is how many orders of each story are played before any has more: most that goes
// wrong does so early, and nobody waits for the last kind.
const glance = 30

// search plays all stories, and searches from those that come to a good end.
func (a *app) search(ctx context.Context, t *trial) error {
	var good, idle []*operator.Story
	play := func(stories []*operator.Story) error {
		for i := 0; i < len(stories) && ctx.Err() == nil; i++ {
			story, of := stories[i], stories[i].Sample.Of
			if story.Empty() || t.unseen[story.Sample] || of != nil && (t.unseen[of] || t.idle[of]) { // what there is beside an example is known only now
				continue
			}
			ok, err := a.undisturbed(t, story)
			switch {
			case err != nil || !ok || story.Slow || of != nil: // whose orders others have, too
			case t.idle[story.Sample] && story.Plain():
				idle = append(idle, story)
			default:
				good = append(good, story)
				err = a.disturb(ctx, t, story, min(t.budget, glance))
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
	var next, referring, last []*operator.Story
	var samples []*operator.Sample
	for i := range t.found.Samples {
		samples = append(samples, &t.found.Samples[i])
	}
	for i := 0; i < len(samples); i++ {
		sample := samples[i]
		if t.unseen[sample] || ctx.Err() != nil {
			continue
		}
		if err := a.choose(ctx, t, sample); err != nil {
			return err
		}
		if defined := t.found.Defined(sample, t.last.Trace); defined != nil {
			fmt.Fprintf(a.out, "example    %s (%s), of a kind that the operator defines for the %s in %s\n", defined.GetKind(), defined.From, sample.GetKind(), defined.With[0].From)
			samples = slices.Insert(samples, i+1, defined)
		}
		made, lived, others := t.found.Lives(sample)
		if err := play(made); err != nil {
			return err
		}
		if referring = append(referring, others...); t.idle[sample] { // least can go wrong there
			last = append(last, lived...)
		} else {
			next = append(next, lived...)
		}
	}
	if err := play(slices.Concat(next, referring, last)); err != nil {
		return err
	}
	if err := a.disturbAll(ctx, t, idle, min(t.budget, glance)); err != nil {
		return err
	}
	good = append(good, idle...)
	if err := ctx.Err(); err != nil {
		return err
	}
	if len(good) == 0 && t.worst == exitOK {
		return errors.New("nothing was played, for the reasons above: expected an operator that asks the server for its kinds, and an example of one that the server takes, as in config/samples")
	}
	if t.budget <= glance || len(good) == 0 {
		return nil
	}
	fmt.Fprintf(a.out, "so far     all was tried a little; now up to %d orders of each story follow. Ctrl-C ends that, and loses nothing\n", t.budget)
	return a.disturbAll(ctx, t, good, t.budget)
}

func (a *app) disturbAll(ctx context.Context, t *trial, stories []*operator.Story, budget int) error {
	for _, story := range stories {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := a.disturb(ctx, t, story, budget); err != nil {
			return err
		}
	}
	return nil
}
