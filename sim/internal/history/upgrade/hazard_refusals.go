package upgrade

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
)

// refusals returns a hazard for each object whose last write the API server refuses as invalid. Only the
// last write counts, because an operator may recover by creating the object again. A write that is also
// refused in a fresh installation is a bug of the release, and not a hazard of the upgrade.
func (t *UpgradeTrial) refusals() (all []Hazard) {
	for _, step := range lastRefused(t.steps(), t.takesOver) {
		p := step.Point
		if slices.ContainsFunc(t.Fresh, func(r *behaviour.Observation) bool {
			refused := lastRefused(r.Trace.Steps, func(process string) bool { return slices.Contains(r.Processes, process) })
			return slices.ContainsFunc(refused, func(s *engine.Step) bool { return s.Point.Kind == p.Kind })
		}) {
			continue
		}
		h := Hazard{Type: Refused, Object: engine.ParseKey(p.Kind, p.Object), Rank: consequence.NeverRecovers, Callers: callersOf(step)}
		h.Title = fmt.Sprintf("After the %s, %s %s cannot be updated", t.event(), p.Kind, h.Object.Name)
		h.Effect = []string{fmt.Sprintf("the API server refuses each %s with 422, so the object keeps its old content", p.Verb)}
		if cause := firstCause(step); cause != nil {
			h.Field, h.Cause = cause.Field, []string{fmt.Sprintf("%s writes %s: %s", t.actor(), cause.Field, cause.Message)}
		}
		all = append(all, h)
	}
	return all
}

// lastRefused returns the refused writes after which the given processes make no successful write of the object.
func lastRefused(steps []engine.Step, own func(process string) bool) (refused []*engine.Step) {
	for i := range steps {
		step := &steps[i]
		p := step.Point
		if !engine.IsWrite(p.Verb) || step.Status() != http.StatusUnprocessableEntity && step.Class() != engine.ClassOK || !own(p.Process) {
			continue
		}
		refused = slices.DeleteFunc(refused, func(s *engine.Step) bool {
			return s.Point.Kind == p.Kind && s.Point.Object == p.Object && (s.Point.Detail == p.Detail || p.Verb == "delete")
		})
		if step.Class() != engine.ClassOK {
			refused = append(refused, step)
		}
	}
	return refused
}

// firstCause returns the first cause in the Status with which a request was refused, or nil.
func firstCause(step *engine.Step) *metav1.StatusCause {
	var status metav1.Status
	if step.Exchange == nil || json.Unmarshal(step.Exchange.Answer, &status) != nil || status.Details == nil || len(status.Details.Causes) == 0 {
		return nil
	}
	cause := &status.Details.Causes[0]
	cause.Message = strings.Join(strings.Fields(cause.Message), " ")
	return cause
}
