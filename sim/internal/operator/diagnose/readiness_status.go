package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A signal is what a status says about readiness. Its text is "" if the status says nothing.
type signal struct {
	ready bool
	text  string
}

// These patterns recognize readiness in a phase. A phase that matches neither says nothing. "Created" is
// one, because many operators create their children long before these work.
var (
	readyPhase   = regexp.MustCompile(`(?i)\b(ready|running|active|available|healthy|green|ok|online|up|succeeded|success(ful)?|completed?|finished|done|bound|deployed|installed|provisioned|started|applied|synced|reconciled|established)\b`)
	unreadyPhase = regexp.MustCompile(`(?i)\b(not|un(ready|available|healthy|known)|pending|wait|init|creating|starting|provisioning|deploying|installing|progressing|reconciling|fail|error|invalid|degraded|red\b)`)
)

// phaseFields are the fields of a status that may hold a phase.
var phaseFields = []string{"phase", "state", "status", "stage", "health"}

// goalPhase matches the phases that an object is meant to reach if its kind has them.
var goalPhase = regexp.MustCompile(`(?i)^(ready|running|healthy|available|started)$`)

// UnreachedPhase explains why a sample is not ready although its phase is no known word: the operator declares
// that phase together with one such as Ready. siblings returns the values that are declared with a value of a
// field. The result is "" if there is no such phase.
func UnreachedPhase(s *discover.Sample, run *engine.Trace, siblings func(field, value string) []string) string {
	for ref, content := range oracle.Written(s.Process(), run) {
		if !isSample(s, ref) || s.Builtin {
			continue
		}
		status, _ := content["status"].(map[string]any)
		for _, name := range phaseFields {
			if value, _ := status[name].(string); value != "" {
				others := siblings(name, value)
				if i := slices.IndexFunc(others, goalPhase.MatchString); i >= 0 {
					return shorten(fmt.Sprintf("%s: %s, never %s", name, value, others[i]))
				}
			}
		}
	}
	return ""
}

// statusSignal reads the readiness of an object from the most explicit part of its status.
func statusSignal(object map[string]any) signal {
	status, _ := object["status"].(map[string]any)
	return cmp.Or(conditionSignal(status), flagSignal(status), phaseSignal(status), replicaSignal(object, status), partSignal(status))
}

func conditionsOf(status map[string]any) map[string]map[string]any {
	list, _ := status["conditions"].([]any)
	return check.Conditions(list)
}

func signalOf(name string, condition map[string]any) signal {
	return signal{condition["status"] == "True", fmt.Sprintf("%s is %v", name, condition["status"])}
}

// conditionSignal reads the conditions that conventionally describe the whole object.
func conditionSignal(status map[string]any) signal {
	conditions := conditionsOf(status)
	for _, name := range []string{"Ready", "Available"} {
		if c, has := conditions[name]; has {
			return signalOf(name, c)
		}
	}
	return signal{}
}

func flagSignal(status map[string]any) signal {
	if ready, is := status["ready"].(bool); is {
		return signal{ready, fmt.Sprintf("ready: %t", ready)}
	}
	return signal{}
}

func phaseSignal(status map[string]any) signal {
	for _, name := range phaseFields {
		value, _ := status[name].(string)
		if unready := unreadyPhase.MatchString(value); unready || readyPhase.MatchString(value) {
			return signal{!unready, name + ": " + value}
		}
	}
	return signal{}
}

// hasPhase reports whether an object's status has a phase, whatever its word.
func hasPhase(object map[string]any) bool {
	status, _ := object["status"].(map[string]any)
	return slices.ContainsFunc(phaseFields, func(name string) bool { value, _ := status[name].(string); return value != "" })
}

func replicaSignal(object, status map[string]any) signal {
	for _, name := range []string{"readyReplicas", "availableReplicas"} {
		if _, has := status[name]; has {
			ready, wanted := numberAt(object, "status", name), max(numberAt(object, "spec", "replicas"), numberAt(object, "status", "replicas"), 1)
			return signal{ready >= wanted, fmt.Sprintf("%s: %.0f of %.0f", name, ready, wanted)}
		}
	}
	return signal{}
}

// partSignal reads conditions such as DatabaseReady and Synced, all of which must be true.
func partSignal(status map[string]any) (found signal) {
	conditions := conditionsOf(status)
	for _, name := range slices.Sorted(maps.Keys(conditions)) {
		if successCondition.MatchString(name) && !unreadyPhase.MatchString(name) {
			if found = signalOf(name, conditions[name]); !found.ready {
				break
			}
		}
	}
	return found
}
