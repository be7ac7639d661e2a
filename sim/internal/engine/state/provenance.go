package state

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// This file decides by who wrote a value, or who is in charge of a field. That overrules what the value looks like.

// isRequested reports whether a difference is in a label or an annotation that the user has written into the spec of
// a custom resource, with one of the two values. It is then configuration, whatever it looks like.
func (c *Comparison) isRequested(d Diff) bool {
	field := metadataField.FindStringSubmatch(d.Field)
	if field == nil || IsStatus(d.Field) {
		return false
	}
	for _, o := range slices.Concat(c.Expected.Specs(), c.Found.Specs()) {
		earlier := map[string]any{}
		for _, r := range o.Revisions {
			leaves := r.Fields().Leaves
			for path, value := range leaves {
				if r.By == ByUser && strings.HasPrefix(path, "spec.") && strings.HasSuffix(path, "."+field[1]) &&
					!Equal(value, earlier[path]) && (Equal(value, d.Expected) || Equal(value, d.Found)) {
					return true
				}
			}
			earlier = leaves
		}
	}
	return false
}

// differsInUsersText reports whether only one side of a difference has a text that looks generated, but that the user
// wrote. An image with a digest is an example, and so are a tenant's UUID and the time of a nightly backup.
func (c *Comparison) differsInUsersText(d Diff) bool {
	if c.usersTexts == nil {
		// A webhook may have generated a value in the user's request. Such a value differs between the runs.
		other := c.Found.usersTexts()
		both := slices.DeleteFunc(c.Expected.usersTexts(), func(text string) bool { return !slices.Contains(other, text) })
		c.usersTexts = &both
	}
	return slices.ContainsFunc(*c.usersTexts, func(text string) bool {
		return HasWord(fmt.Sprint(d.Expected), text, nil) != HasWord(fmt.Sprint(d.Found), text, nil)
	})
}

// usersTexts returns the values that Blur would hide, although the user wrote them into the spec of a custom resource.
func (s Snapshot) usersTexts() (all []string) {
	for _, o := range s.Specs() {
		for field, value := range o.Last().Fields().Leaves {
			text, _ := value.(string)
			if !strings.HasPrefix(field, "spec.") || Blur(text) == text || s.hasIssued(text) {
				continue
			}
			if by, _ := o.Writer(field); by == ByUser {
				all = append(all, text)
			}
		}
	}
	return all
}

// hasIssued reports whether the cluster has given an address to a pod or a Service, which may be the user's by chance.
func (s Snapshot) hasIssued(address string) bool {
	for _, o := range s.Objects {
		if jsonobj.String(o.Content(), "status", "podIP") == address || jsonobj.String(o.Content(), "spec", "clusterIP") == address {
			return true
		}
	}
	return false
}

// replicasField is the field that the scale subresource sets.
const replicasField = "spec.replicas"

// scaleTargets returns the objects that an autoscaler names in spec.scaleTargetRef, as a HorizontalPodAutoscaler does.
// An autoscaler that the operator itself implements does not count, because the replicas are then the operator's work.
func (s Snapshot) scaleTargets() (targets []engine.Ref) {
	for _, o := range s.Objects {
		target := jsonobj.Map(o.Content(), "spec", "scaleTargetRef")
		if target == nil || o.IsSpec() && o.touched != Never {
			continue
		}
		kind := cmp.Or(jsonobj.String(target, "kind"), "Deployment") // the default of autoscalers in which the kind is optional
		for ref, other := range s.Objects {
			if ref.Namespace == o.Ref.Namespace && ref.Name == target["name"] && other.Content()["kind"] == kind && !other.IsSpec() {
				targets = append(targets, ref)
			}
		}
	}
	return targets
}

// findAutoscaled returns the scale targets whose replicas differ between the states of two runs. An operator rightly
// leaves those replicas as they were when the autoscaler took over. Within one run, it answers for what it writes.
func (c *Comparison) findAutoscaled() []engine.Ref {
	if c.Later {
		return nil
	}
	return slices.DeleteFunc(slices.Concat(c.Expected.scaleTargets(), c.Found.scaleTargets()), func(ref engine.Ref) bool {
		return Equal(jsonobj.Field(c.Expected.Content(ref), "spec", "replicas"), jsonobj.Field(c.Found.Content(ref), "spec", "replicas"))
	})
}

// followsAutoscaler reports whether a difference is in the replicas of a scale target, or in a status that may count
// or list those replicas. Conditions must hold for any number of replicas, so they are still compared.
func (c *Comparison) followsAutoscaler(d Diff) bool {
	if IsStatus(d.Field) {
		return len(c.autoscaled) > 0 && mayCountReplicas(d.Field, d.text())
	}
	return d.Field == replicasField && slices.Contains(c.autoscaled, d.Object)
}

// mayCountReplicas reports whether a field of a status has a number, as "2", "2/2" and "web-1" do, and is no condition.
func mayCountReplicas(field, text string) bool {
	return strings.ContainsAny(field+text, digits) && !strings.HasPrefix(field, "status.conditions")
}

// withoutReplicas removes the replicas of a scale target from the shallow copy of its content. From a custom resource
// or a scale target, it also removes the fields of the status that may count replicas.
func withoutReplicas(o *Object, content map[string]any, targets []engine.Ref) {
	isTarget := slices.Contains(targets, o.Ref)
	if isTarget {
		content["spec"] = without(jsonobj.Map(content, "spec"), func(name string, _ any) bool { return name == "replicas" })
	}
	if isTarget || o.Custom && len(targets) > 0 {
		content["status"] = without(jsonobj.Map(content, "status"), func(name string, value any) bool {
			return mayCountReplicas("status."+name, fmt.Sprint(value))
		})
	}
}

// without returns a copy of an object without the fields that drop selects.
func without(fields map[string]any, drop func(name string, value any) bool) map[string]any {
	rest := maps.Clone(fields)
	maps.DeleteFunc(rest, drop)
	return rest
}
