package diagnose

import (
	"slices"
	"strings"

	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// MissingKinds returns the resources that the operator's log reports as unknown to the API server, or
// whose cache it timed out waiting for. If a group exists but lacks a kind, the client only repeats
// its discovery request, so the requests alone do not show the kind.
//
// An empty Resource means that the whole group is missing. Once the server has any kind of that group,
// the operator's log names the one that it needs.
func MissingKinds(result *engine.Trace) (all []apischema.GroupResource) {
	if result == nil {
		return nil
	}
	var queried []string // the groups for which the operator sent discovery requests
	for _, step := range result.Steps {
		if group := discoveredGroup(step.Point); group != "" && !slices.Contains(queried, group) {
			queried = append(queried, group)
		}
	}
	add := func(kind string, groups ...string) {
		plural := ""
		if kind != "" {
			plural = gocode.Plural(kind)
		}
		for _, group := range groups {
			if missing := (apischema.GroupResource{Group: group, Resource: plural}); !slices.Contains(all, missing) {
				all = append(all, missing)
			}
		}
	}
	for _, n := range result.Notes {
		if n.Process != discover.ProgramName {
			continue
		}
		if kind, ok := run.UnsyncedType(n.Text); ok {
			add(kind, queried...)
		}
		if gvk, ok := run.MissingKind(n.Text); ok && gvk.Group != "" { // skip the core group, to which no CRD can add a kind
			add(gvk.Kind, gvk.Group)
		}
		if group, ok := run.MissingGroup(n.Text); ok {
			add("", group)
		}
	}
	return all
}

// discoveredGroup returns the API group whose kinds the operator asks for at a point, or "".
func discoveredGroup(p engine.Point) string {
	parts := strings.Split(p.Kind+p.Object, "/") // "", "apis", group, version
	if len(parts) != 4 || parts[1] != "apis" || p.Process != discover.ProgramName {
		return ""
	}
	return parts[2]
}

// UnmappedKinds is MissingKinds for an operator that logs nothing. If it keeps asking for the kinds of one group while
// a sample is not ready, it lacks one of them. Its roles tell which ones it uses.
func UnmappedKinds(o *discover.Operator, s *discover.Sample, run *engine.Trace) (all []apischema.GroupResource) {
	if run == nil || Readiness(s, run).State.Exercised() {
		return nil
	}
	counts := map[string]int{}
	someStepAfterCreation(s, run, func(step *engine.Step) bool {
		group := discoveredGroup(step.Point)
		if counts[group]++; group == "" || counts[group] != minRepeats {
			return false
		}
		resources := discover.GrantedResources(o, group)
		if len(resources) == 0 {
			resources = []string{""}
		}
		for _, resource := range resources {
			all = append(all, apischema.GroupResource{Group: group, Resource: resource})
		}
		return false
	})
	return all
}

// RuntimeSample checks whether the operator created a CRD when it reconciled s. If so, it returns
// the repository's sample of some kind that is defined in that way, not necessarily by that CRD. It
// returns nil if there is none. See discover.Operator.SampleOfRuntimeKind.
func RuntimeSample(o *discover.Operator, s *discover.Sample, run *engine.Trace) *discover.Sample {
	if run == nil {
		return nil
	}
	for _, step := range run.Steps {
		for _, c := range step.Changes {
			if step.Point.Process != s.Process() || c.Ref.Kind != "CustomResourceDefinition" || c.Type != engine.Added {
				continue
			}
			if found := o.SampleOfRuntimeKind(s, c.After.Content()); found != nil {
				return found
			}
		}
	}
	return nil
}
