package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Backoff requires exact delays between the attempts to reconcile one key, measured from the end of
// one attempt to the start of the next.
type Backoff struct {
	Limiter
	// Attempts is the required number of attempts; 0 means at least two.
	Attempts int
}

// A Limiter describes the per-key backoff of a work queue: the delays are First, First*Factor, and
// so on up to Cap. An empty Process, Queue or Key matches any.
type Limiter struct {
	Process, Queue, Key string

	First  time.Duration
	Factor int
	Cap    time.Duration // 0 means no limit
}

// defaultLimiter is client-go's default: 5 ms, doubling up to 1,000 s.
var defaultLimiter = Limiter{First: 5 * time.Millisecond, Factor: 2, Cap: 1000 * time.Second}

// Delay returns the delay after the given number of earlier failures.
func (l Limiter) Delay(failures int) time.Duration {
	most := cmp.Or(l.Cap, math.MaxInt64)
	delay := float64(l.First) * math.Pow(float64(max(1, l.Factor)), float64(failures))
	if delay >= float64(most) {
		return most
	}
	return time.Duration(delay)
}

func (l Limiter) covers(k *Key) bool {
	return (l.Process == "" || l.Process == k.Process) &&
		(l.Queue == "" || l.Queue == k.Queue) &&
		(l.Key == "" || l.Key == k.Name)
}

// Limiters returns the limiters that the backoff checks among checks describe.
func Limiters(checks []Check) []Limiter {
	var all []Limiter
	for i := range checks {
		if b, ok := checks[i].Demand.(*Backoff); ok {
			all = append(all, b.Limiter)
		}
	}
	return all
}

var _ = syntax.Add[Backoff](Words, syntax.Word{
	Name: "backoff",
	About: "A work queue key must be retried with exponential backoff. The delays from the end of one attempt to the start of the next " +
		"are first, first*factor, and so on up to cap. Only retries through the queue's rate limiter are compared, and the check fails if the key is " +
		"reconciled again without any. A Forget, such as after a success, starts the delays anew. retriesBackOff needs no exact delays.",
	Example: `name: delays-grow
backoff:
  process: web-controller
  queue: pods
  key: default/web
  first: 5ms
  factor: 2
  cap: 1m
  attempts: 4`,
})

// Fields implements syntax.Part.
func (b *Backoff) Fields(r *syntax.Reader) syntax.Fields {
	longest := func(f *syntax.Found) {
		if at, _ := f.At("cap"); b.Cap > 0 && b.Cap < b.First {
			r.Errorf(at, "cap: the longest delay (%s) is shorter than the first (%s)", syntax.ShortDuration(b.Cap), syntax.ShortDuration(b.First))
		}
	}
	return syntax.Fields{r.Mapping("backoff", "the key and its expected delays", syntax.Mapping{What: "backoff", Fields: syntax.Fields{
		r.Process("process", "the process that owns the queue", &b.Process).Needed(),
		r.Text("queue", "the name of the queue; in controller-runtime, that of the controller", &b.Queue).Needed(),
		r.Text("key", "the key in the queue", &b.Key).Needed(),
		r.Duration("first", "the first delay", &b.First, 1).Needed(),
		r.Int("factor", "the multiplier from one delay to the next", &b.Factor, 1).Needed(),
		r.Duration("cap", "the longest delay", &b.Cap, 1).Needed(),
		r.Int("attempts", "the exact number of attempts; by default or with 0, at least two", &b.Attempts, 0),
	}, Rules: []syntax.Rule{syntax.Also(longest)}})}
}

// Traits implements Demand.
func (b *Backoff) Traits() Traits { return Traits{Exact: true} }

func (b *Backoff) watch(c *compiled) checkState { return atEnd{c, b.evaluate} }

func (b *Backoff) evaluate(c *compiled, m *Monitor, t *engine.Trace) Result {
	if slices.Contains(state.UntracedProcesses(t), b.Process) {
		return c.untraced(t.End, b.Process)
	}
	var attempts []Attempt
	var queues, keys []string
	for _, k := range Keys(t, t.End, b.Limiter) {
		if b.covers(k) {
			attempts = k.Attempts
		}
		if k.Process == b.Process && !slices.Contains(queues, k.Queue) {
			queues = append(queues, k.Queue)
		}
		if k.Process == b.Process && k.Queue == b.Queue {
			keys = append(keys, k.Name)
		}
	}
	expected := fmt.Sprintf("expected delays of %s, %s, %s, ... up to %s between attempts of %s in queue %s of %s",
		FormatTime(b.Delay(0)), FormatTime(b.Delay(1)), FormatTime(b.Delay(2)), FormatTime(b.Cap), b.Key, b.Queue, b.Process)
	n := len(attempts)
	for i := 1; i < n; i++ {
		if before := attempts[i-1].Delay; before > 0 && attempts[i].Delay == b.Delay(0) && b.Delay(1) > b.Delay(0) {
			return c.fails(attempts[i].Start, expected, fmt.Sprintf("attempt %d failed, but called Forget before its retry, so the delay began again at %s",
				i, FormatTime(b.Delay(0))))
		}
		if a := attempts[i]; a.Delay > 0 && (waited(attempts, i)-a.Delay).Abs() >= max(m.jitter, time.Microsecond) {
			return c.fails(a.Start, expected, fmt.Sprintf("found %d attempts; the delay before attempt %d is wrong:", n, i+1), delays(attempts, i))
		}
	}
	if n >= 2 && !slices.ContainsFunc(attempts, func(a Attempt) bool { return a.Delay > 0 }) {
		return c.fails(t.End, expected, fmt.Sprintf("found %d attempts, but none was a retry through the queue's rate limiter: "+
			"the reconcile never failed, dropped its error, or requeued after a delay of its own", n), delays(attempts, 0))
	}
	if n == b.Attempts && n > 0 || n >= 2 && b.Attempts == 0 {
		return c.holds(attempts[n-1].Start, countAttempts(n)+", each after the expected delay")
	}
	demand := "at least 2 attempts"
	if b.Attempts > 0 {
		demand = countAttempts(b.Attempts)
	}
	found := delays(attempts, 0)
	switch {
	case len(queues) == 0:
		found = "no queue of " + b.Process + " is traced, or none was used"
	case len(keys) == 0:
		found = "the queues that it used are " + strings.Join(queues, ", ")
	case !slices.Contains(keys, b.Key):
		found = "the queue had other keys, such as " + strings.Join(keys[:min(len(keys), maxKeysShown)], ", ")
	}
	return c.fails(t.End, expected, fmt.Sprintf("expected %s, found %d", demand, n), found)
}

// maxKeysShown limits the keys that a message offers in place of one that the queue never had.
const maxKeysShown = 5

func countAttempts(n int) string {
	if n == 1 {
		return "1 attempt"
	}
	return strconv.Itoa(n) + " attempts"
}

// waited returns the time between the end of attempt i-1 and the start of attempt i.
func waited(attempts []Attempt, i int) time.Duration { return attempts[i].Start - attempts[i-1].End }

// delays formats the delay before each attempt and marks the one at index wrong, unless that is 0.
// If there are many, it shows only those around the wrong one, or the last ones.
func delays(attempts []Attempt, wrong int) string {
	const before, after = 12, 6
	from, to := max(1, len(attempts)-2*before), len(attempts)
	if wrong > 0 {
		from, to = max(1, wrong-before), min(to, wrong+after)
	}
	var all []string
	if from > 1 {
		all = append(all, "...")
	}
	for i := from; i < to; i++ {
		text := FormatTime(waited(attempts, i))
		switch {
		case i == wrong:
			text = fmt.Sprintf(">>%s<< (expected %s)", text, FormatTime(attempts[i].Delay))
		case attempts[i].Delay == 0: // the backoff was reset by a success or a restart
			text = fmt.Sprintf("(backoff reset, %s)", text)
		}
		all = append(all, text)
	}
	if to < len(attempts) {
		all = append(all, "...")
	}
	return strings.TrimRight("  "+strings.Join(all, ", "), " ")
}
