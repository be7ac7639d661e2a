package execute

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/samples"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file imposes suite.FaultPlan.MaxTestTime. The driver has only virtual time, and hears nothing from code that computes
// without a request. So the samples that the binary takes in real time say how long a test has run.

// Most runs end before their first sample.
const firstSampleOfPlainRun, firstSampleOfSearch = 10 * time.Second, time.Second

func limitsTestTime(c *suite.Invocation) bool { return c.Plan != nil && c.Plan.MaxTestTime > 0 }

func (j journal) sampleFile() string { return filepath.Join(j.folder(), "samples") }

// A slowTestError is the cause with which a test that is too slow ends the context of its run.
type slowTestError struct{ test, detail string }

func (e *slowTestError) Error() string { return e.detail }

// watchTestTime returns a context that also ends when a test exceeds its time.
func watchTestTime(ctx context.Context, c *suite.Invocation, j journal) (_ context.Context, end func()) {
	if !limitsTestTime(c) || os.WriteFile(j.sampleFile(), nil, 0o600) != nil { // the search's own deadline still ends the run
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	limit, module := c.Plan.MaxTestTime, c.Module
	go func() {
		var test string
		var since time.Time
		for sleep(ctx, wire.SampleInterval) {
			text, _ := os.ReadFile(j.sampleFile()) // the run may have just ended
			own := samples.OfLastTest(samples.Parse(string(text)))
			switch {
			case len(own) == 0:
			case own[0].Test != test || since.IsZero():
				test, since = own[0].Test, time.Now()
			case time.Since(since) > limit:
				cancel(&slowTestError{test, describeSlowTest(own, limit, module)})
			}
		}
	}()
	return ctx, func() { cancel(nil) }
}

// sleep reports whether the context is still alive after some time.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

func describeSlowTest(own []samples.ActivitySample, limit time.Duration, module suite.Module) string {
	subject := "the start of the test binary"
	if name := own[0].Test; name != "" {
		subject = fmt.Sprintf("%q", name)
	}
	busiest, share := samples.Busiest(own)
	text := fmt.Sprintf("%s has not ended after %v, and %s", subject, limit.Round(time.Second), share)
	if line := busiest.Line; line.File != "" {
		line.File = module.Relative(line.File)
		text += " at " + line.String()
	}
	return text
}

// noteSlowTest corrects the ending of a run that watchTestTime has interrupted.
func noteSlowTest(ctx context.Context, r *suite.SuiteResult) {
	slow, isSlow := errors.AsType[*slowTestError](context.Cause(ctx))
	if isSlow && !r.HasVerdict() {
		r.Ending = suite.Abandoned
		r.SlowTest = slow.test
		r.Detail = slow.detail
	}
}
