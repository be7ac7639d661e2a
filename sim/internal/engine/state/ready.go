package state

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A StatusReport is what a status says about whether its object works.
type StatusReport struct {
	Ready bool
	// Evidence quotes the status, as in "phase: Pending". It is "" if the status says nothing.
	Evidence string
	// Partial reports that the status speaks only of parts of the object. An operator may add the condition Ready only
	// once that is true, and report Healthy or Valid long before.
	Partial bool
}

// ReadinessOf reads the most explicit part of the status of a custom resource: the condition Ready or Available, the
// flag ready, the phase, the number of ready replicas, and last the conditions of its parts.
func ReadinessOf(content map[string]any) StatusReport {
	status := jsonobj.Map(content, "status")
	conditions := Conditions(status["conditions"])
	return cmp.Or(byReadyCondition(conditions), byFlag(status), byPhase(status), byReplicas(content), byParts(conditions))
}

func byCondition(name string, condition map[string]any) StatusReport {
	return StatusReport{Ready: condition["status"] == "True", Evidence: fmt.Sprintf("%s is %v", name, condition["status"])}
}

func byReadyCondition(conditions map[string]map[string]any) StatusReport {
	for _, name := range ReadyConditions {
		if c, has := conditions[name]; has {
			return byCondition(name, c)
		}
	}
	return StatusReport{}
}

func byFlag(status map[string]any) StatusReport {
	if ready, is := status["ready"].(bool); is {
		return StatusReport{Ready: ready, Evidence: fmt.Sprintf("ready: %t", ready)}
	}
	return StatusReport{}
}

func byPhase(status map[string]any) StatusReport {
	for _, name := range PhaseFields {
		phase := jsonobj.String(status, name)
		if meaning := MeaningOf(phase); meaning != Silent {
			return StatusReport{Ready: meaning == Working, Evidence: name + ": " + phase}
		}
	}
	return StatusReport{}
}

func byReplicas(content map[string]any) StatusReport {
	wanted := max(numberAt(content, "spec", "replicas"), numberAt(content, "status", "replicas"), 1)
	for _, name := range []string{"readyReplicas", "availableReplicas"} {
		if jsonobj.Field(content, "status", name) != nil {
			ready := numberAt(content, "status", name)
			return StatusReport{Ready: ready >= wanted, Evidence: fmt.Sprintf("%s: %d of %d", name, ready, wanted)}
		}
	}
	return StatusReport{}
}

// byParts reads conditions such as DatabaseReady and Synced, all of which must be True.
func byParts(conditions map[string]map[string]any) (found StatusReport) {
	for _, name := range slices.Sorted(maps.Keys(conditions)) {
		if !isGoodCondition(name, outcomeConditions...) {
			continue
		}
		found = byCondition(name, conditions[name])
		found.Partial = true
		if !found.Ready {
			break
		}
	}
	return found
}

// HasAnyPhase reports whether an object's status has a phase, whatever its word.
func HasAnyPhase(content map[string]any) bool {
	return slices.ContainsFunc(PhaseFields, func(name string) bool { return jsonobj.String(content, "status", name) != "" })
}

// WorkloadKinds says, for each kind that runs containers, whether an object of the kind is ready.
var WorkloadKinds = map[string]func(content map[string]any) bool{
	"Deployment":  hasReadyReplicas,
	"StatefulSet": hasReadyReplicas,
	"ReplicaSet":  hasReadyReplicas,
	"DaemonSet": func(o map[string]any) bool {
		return numberAt(o, "status", "observedGeneration") > 0 && numberAt(o, "status", "numberReady") >= numberAt(o, "status", "desiredNumberScheduled")
	},
	"Job": func(o map[string]any) bool {
		return numberAt(o, "status", "succeeded")+numberAt(o, "status", "ready") > 0
	},
	"Pod": func(o map[string]any) bool {
		return jsonobj.String(o, "status", "phase") == "Succeeded" || conditionStatus(o, "Ready") == "True"
	},
}

func hasReadyReplicas(o map[string]any) bool {
	return numberAt(o, "status", "readyReplicas") >= numberAt(o, "spec", "replicas")
}

var (
	// errorField matches the names of the fields that report a problem when they are set.
	errorField = regexp.MustCompile(`(?i)(error|failure)(message|reason)?$`)
	// errorValue matches one word that reports a problem in a field of any name. It is narrower than failedStem,
	// because a status also repeats settings such as "OnFailure" and "Immutable".
	errorValue = regexp.MustCompile(`(?i)^(` + errorStems + `)[^ ]*$`)
)

// ProblemOf quotes the most informative report of a problem at any depth of an object's status, or returns "".
func ProblemOf(content map[string]any) string {
	var p problems
	p.collect(content["status"])
	return cmp.Or(p.errorField, p.condition, p.phase)
}

// problems holds the first error field, the first failing condition and the first failing phase of a status.
type problems struct{ errorField, condition, phase string }

func (p *problems) collect(value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			switch text := strings.TrimSpace(jsonobj.String(value, name)); {
			case text != "" && errorField.MatchString(name):
				p.errorField = cmp.Or(p.errorField, name+": "+text)
			case errorValue.MatchString(text):
				p.phase = cmp.Or(p.phase, name+": "+text)
			}
			p.collect(value[name])
		}
	case []any:
		conditions := Conditions(value)
		for _, name := range slices.Sorted(maps.Keys(conditions)) {
			c := conditions[name]
			if c["status"] == "True" && isBadCondition(name) || c["status"] == "False" && isGoodCondition(name, outcomeConditions...) {
				why := cmp.Or(jsonobj.String(c, "message"), jsonobj.String(c, "reason"), "no reason given")
				p.condition = cmp.Or(p.condition, fmt.Sprintf("%s is %v: %s", name, c["status"], why))
			}
		}
		if len(conditions) > 0 {
			return
		}
		for _, item := range value {
			p.collect(item)
		}
	}
}
