package state

import (
	"fmt"
	"slices"
	"strings"
)

// This file holds the rules of a Comparison that need more than one field to decide, unlike those in masks.go.

// IsKept reports whether a kind holds data or other objects, so that an operator may leave its objects behind.
func IsKept(kind string) bool {
	name, _, _ := strings.Cut(kind, ".")
	return slices.Contains([]string{"PersistentVolumeClaim", "PersistentVolume", "Namespace"}, kind) ||
		endsInOneOf(name, []string{"Snapshot", "SnapshotContent", "Backup"})
}

// hasRevisions reports whether an operator may keep old objects of a kind under generated names.
func hasRevisions(kind string) bool {
	name, _, _ := strings.Cut(kind, ".")
	return slices.Contains([]string{"ConfigMap", "Secret", "ReplicaSet", "Job"}, kind) || strings.HasSuffix(name, "Revision")
}

// mayNameLeader reports whether a field may name the member of a group that has won an election.
func mayNameLeader(kind, field string) bool {
	return IsStatus(field) || kind == "Service" && strings.HasPrefix(field, "spec.selector") || kind == "Endpoints" || kind == "EndpointSlice"
}

// podRoles are the values of a pod's label that say whether the pod leads.
var podRoles = []string{"primary", "master", "leader", "active", "replica", "slave", "secondary", "follower", "standby"}

// isPlacement reports whether the name of a node in a field is the user's choice, not the scheduler's.
func isPlacement(field string) bool {
	field = strings.ToLower(field)
	return strings.Contains(field, "nodeselector") || strings.Contains(field, "affinity")
}

// IsMasked reports whether a mask of the scope Oracles hides the field of a difference.
func (d Diff) IsMasked() bool { return Oracles.hidesField(d.Object.Kind, d.Field, d.Expected, d.Found) }

// isEvidence reports whether a difference in a field is more than a trace of the history.
func (c *Comparison) isEvidence(d Diff) bool {
	kind, value := d.Object.Kind, fmt.Sprint(d.Found)
	if d.Found == nil {
		value = fmt.Sprint(d.Expected)
	}
	switch {
	case Alike(d.Expected, d.Found, c.blurOf(d)), isDefaultPullPolicy(d):
		return false
	case d.Change != Changed && Blur(value) == "*" && kind != "Secret": // a stamp
		return false
	case d.IsMasked() && !c.isRequested(d):
		return false
	case kind == "Pod" && !c.Later && isOneOf(value, podRoles):
		return false
	case IsStatus(d.Field):
		return d.FoundObject.Custom && c.statusIsEvidence(d)
	}
	return true
}

// blurOf returns the function that replaces the text that may differ in the field of d.
func (c *Comparison) blurOf(d Diff) func(string) string {
	return func(text string) string {
		if !c.Later && !isPlacement(d.Field) {
			text = c.synonyms.Replace(text)
		}
		text = Blur(text)
		if !c.Later && mayNameLeader(d.Object.Kind, d.Field) {
			text = ordinal.ReplaceAllString(text, "-*")
		}
		return text
	}
}

// statusIsEvidence reports whether a difference in a status says that the object is worse off, or
// out of date. A status may well tell what happened earlier.
func (c *Comparison) statusIsEvidence(d Diff) bool {
	if list, name, isCondition := strings.Cut(d.Field, "onditions["); isCondition {
		name, field, _ := strings.Cut(name, "]")
		switch {
		case field != ".status":
			return false
		case c.Later && d.Change == Changed:
			return true
		case isBadCondition(name):
			return d.Found == "True" && list == "status.c"
		}
		return isGoodCondition(name, "Running") && (d.Expected == "True" || c.Later && d.Found == "True")
	}
	expected, _ := d.Expected.(string)
	found, _ := d.Found.(string)
	if _, isList := d.Found.([]any); isList && !c.Later || isResting(expected) && isResting(found) {
		return false
	}
	isZero := func(value any) bool {
		return value == nil || slices.Contains([]string{"0", "false", ""}, fmt.Sprint(value))
	}
	return (!isZero(d.Expected) || !isZero(d.Found)) && (c.Later || d.Change != Extra)
}

// isDefaultPullPolicy reports whether a difference is in an imagePullPolicy that the server derived
// from the first image of the container.
func isDefaultPullPolicy(d Diff) bool {
	container, is := strings.CutSuffix(d.Field, ".imagePullPolicy")
	derived := func(o *Object) any {
		image, _ := o.Revisions[0].Fields().Leaves[container+".image"].(string)
		if name := image[strings.LastIndex(image, "/")+1:]; strings.HasSuffix(name, ":latest") || !strings.Contains(name, ":") {
			return "Always"
		}
		return "IfNotPresent"
	}
	return is && d.Expected == derived(d.ExpectedObject) && d.Found == derived(d.FoundObject)
}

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
