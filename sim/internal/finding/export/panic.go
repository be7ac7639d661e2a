package export

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A panic shows in no object, and the writes of the fixed operator are unknown. So the script reads the operator's
// log, and uses the objects only to see that the operator has got to them.

// A crash is the first panic of a run, whether or not a library recovers it.
type crash struct {
	at time.Duration
	// step is the number of steps before the panic.
	step int
	// frame is the place of a recovered panic, or "".
	value, frame string
}

// crashOf returns the first panic of a run, or nil. A call of os.Exit is none, although it fails the same check.
func crashOf(r *run.Result) *crash {
	if len(r.Trace.Recovered) > 0 {
		first := &r.Trace.Recovered[0]
		return &crash{at: first.At, step: first.After, value: first.Text, frame: strings.Join(first.Callers[:min(1, len(first.Callers))], "")}
	}
	if len(r.Exits) > 0 && r.Exits[0].Value != "" {
		return &crash{at: r.Exits[0].At, step: len(r.Trace.Steps), value: r.Exits[0].Value}
	}
	return nil
}

// untilPanic returns the actions that lead to the panic.
func (p *planner) untilPanic(all []action) ([]action, error) {
	if p.crash = crashOf(p.Result); p.crash == nil {
		return nil, errors.New("expected a panic in the operator's log, found that the operator ends its process without one")
	}
	for _, e := range p.Events {
		if e.Failed && e.Step <= p.crash.step && p.Trace.Steps[e.Step].Point.Verb != "delete" {
			return nil, fmt.Errorf("line %d: expected that the API server accepts each write before the panic, found: %s", p.Scenario.Timeline[e.Index].Pos.Line, p.Trace.Steps[e.Step].Outcome)
		}
	}
	if all = slices.DeleteFunc(all, func(a action) bool { return a.step >= p.crash.step }); len(all) == 0 {
		return nil, errors.New("expected a step that leads to the panic, found that the operator panics before the first one")
	}
	return all, nil
}

// panicMargin is how much later than in the simulation a panic may come. A new leader waits 15 s for its lease.
const panicMargin = 25 * time.Second

// expectNoPanic states that the operator gets past the last action.
func (p *planner) expectNoPanic(last action) error {
	delay := p.crash.at - p.at(last.step)
	if delay > longestWait {
		return tooLong(delay)
	}
	var subject *state.Object // the user's latest custom resource, or else the latest object
	for _, o := range p.ledger.Objects {
		isOwn := slices.ContainsFunc(p.steps, func(s step) bool { return s.verb == create && s.origin == o.Ref })
		if isOwn && o.Created() <= last.step && (subject == nil || o.Custom || !subject.Custom) {
			subject = o
		}
	}
	if subject == nil {
		return errors.New("expected a timeline that creates an object, found none")
	}
	p.claim, p.hold, p.want = "the operator does not panic", roundUp(delay)+panicMargin, p.writtenTo(subject)
	p.notes = append(p.notes, "The panic in the simulation: "+strings.TrimSuffix(p.crash.value+", at "+p.crash.frame, ", at "))
	p.noSpec = errors.New("only the operator's log shows a panic, and a spec cannot read that: export a script instead")
	end := len(p.steps) - 1
	switch s := p.steps[end]; {
	case s.verb == remove && s.selector == "" && p.ledger.End().Objects[s.origin] != nil:
		p.releaseFinalizers(s.object)
	case s.mayBeRejected && end > 0 && p.steps[end-1].verb != sleep:
		// A webhook that has not seen the previous object yet may reject this one, which would count as a fix.
		p.steps = slices.Insert(p.steps, end, step{verb: sleep, pause: settle})
	}
	return nil
}

// whyAnotherPanic compares the panic of a rehearsal with that of the failing run.
func (p rehearser) whyAnotherPanic(r recording) error {
	if found := crashOf(r.Result); found.frame != p.crash.frame {
		return fmt.Errorf("the operator panics at %s, not at %s", cmp.Or(found.frame, "another place"), cmp.Or(p.crash.frame, "the same place"))
	}
	return nil
}

// scriptLog takes the timeout. Each way to read the log leaves out what is older than the script.
const scriptLog = `
# operator_log prints what the operator has logged since this point.
if [[ ${OPERATOR_LOG-} ]]; then
  logged=$(wc -c <"$OPERATOR_LOG")
  operator_log() { tail -c "+$((logged + 1))" <"$OPERATOR_LOG"; }
elif [[ ${OPERATOR_NAMESPACE-} ]]; then
  began=$SECONDS
  operator_log() {
    local pods pod containers container status=1 since=--since=$((SECONDS - began + 1))s
    pods=$(k -n "$OPERATOR_NAMESPACE" get pods -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.containers[*].name}{"\n"}{end}') || return
    while read -r pod containers; do
      for container in $containers; do
        k -n "$OPERATOR_NAMESPACE" logs "$pod" -c "$container" "$since" --previous 2>/dev/null && status=0
        k -n "$OPERATOR_NAMESPACE" logs "$pod" -c "$container" "$since" && status=0
      done
    done <<<"$pods"
    ((status == 0)) || echo "OPERATOR_NAMESPACE: expected a pod with a log, found none in $OPERATOR_NAMESPACE" >&2
    return "$status"
  }
else
  echo "Only the operator's log shows a panic: set OPERATOR_NAMESPACE to the namespace of its pod, or OPERATOR_LOG to a file with its output"
  exit 2
fi
operator_log >/dev/null

# survives SECONDS NAMESPACE OBJECT JSONPATH != VALUE [WORD] fails if the operator panics, at the latest that long after
# the comparison shows that it has reacted. An operator that writes no status must have logged the word, if one is given.
survives() {
  local log since= end=$((SECONDS + ${TIMEOUT:-%d}))
  while :; do
    log=$(operator_log) || exit 2
    ! grep -E -m 1 -A 8 'Observed a panic|panic: ' <<<"$log" || return 1
    if [[ $since ]]; then
      ((SECONDS - since < $1)) || return 0
    elif TIMEOUT=0 holds 0 "$2" "$3" "$4" "$5" "$6" >/dev/null; then
      since=$SECONDS
    elif ((SECONDS >= end)); then
      [[ $log == *"${7-}"* ]] || { echo "$3: expected a status or a log line, found neither: does the operator watch it?"; exit 2; }
      since=$SECONDS
    fi
    sleep 1
  done
}
`

// survival returns the call that checks the log.
func (p script) survival() string {
	call := fmt.Sprint("survives ", seconds(p.hold), " ", p.want.arguments())
	if p.sawOperator {
		return call
	}
	return call + " " + shellWord(cmp.Or(p.want.ref.Namespace, p.want.ref.Name))
}
