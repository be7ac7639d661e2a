package state

import (
	"fmt"
	"slices"
	"strings"
)

// A rule hides a difference that one field alone cannot decide, unlike a mask. Only a Comparison applies rules.
type rule struct {
	name, reason string
	hides        func(*Comparison, Diff) bool
}

// rules apply after the masks. Each row needs a case in TestRulesSayWhatTheyHid. Keep doc.go in step.
var rules = []rule{
	{"scale targets", "an autoscaler decides the number of replicas", (*Comparison).followsAutoscaler},
	{"order", "many controllers build a list in the order of a map", func(_ *Comparison, d Diff) bool { return SameItems(d.Expected, d.Found) }},
	{"generated names", "suffixes, nodes and leaders are chosen anew in each run", (*Comparison).differsInGeneratedText},
	{"default pull policies", "the API server derives the policy from the first image", isDefaultPullPolicy},
	{"pod roles", "another pod may win the election", (*Comparison).isPodRole},
	{"harmless status", "a status may tell what happened earlier, unless the object is worse off", (*Comparison).isHarmlessStatus},
}

// BareKind removes the group that a trace appends to a kind which several groups have.
func BareKind(kind string) string {
	kind, _, _ = strings.Cut(kind, ".")
	return kind
}

// IsKept reports whether a kind holds data or other objects, so that an operator may leave its objects behind.
func IsKept(kind string) bool {
	return slices.Contains([]string{"PersistentVolumeClaim", "PersistentVolume", "Namespace"}, kind) ||
		endsInOneOf(BareKind(kind), []string{"Snapshot", "SnapshotContent", "Backup"})
}

// hasRevisions reports whether an operator may keep old objects of a kind under generated names.
func hasRevisions(kind string) bool {
	return slices.Contains([]string{"ConfigMap", "Secret", "ReplicaSet", "Job"}, kind) || strings.HasSuffix(BareKind(kind), "Revision")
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

// isEvidence reports whether a difference in a field is more than a trace of the history. If it is not, isEvidence
// records which mask or rule hid it.
func (c *Comparison) isEvidence(d Diff) bool {
	if IsStatus(d.Field) && !d.FoundObject.Custom { // Kubernetes writes the status of its own kinds
		return false
	}
	name, reason := c.hiddenBy(d)
	if name != "" {
		c.Masked = append(c.Masked, Masked{Kind: d.Object.Kind, Field: d.Field, Rule: name, Reason: reason})
	}
	return name == ""
}

// hiddenBy returns the name and the reason of the first mask or rule that hides a difference, or "".
func (c *Comparison) hiddenBy(d Diff) (name, reason string) {
	if m := Oracles.maskOfField(d.Object.Kind, d.Field, d.Expected, d.Found); m != nil && !c.isRequested(d) {
		return m.name, m.reason
	}
	if m := Oracles.maskOfText(d.text()); m != nil && c.differsInGeneratedText(d) {
		return m.name, m.reason
	}
	for _, r := range rules {
		if r.hides(c, d) {
			return r.name, r.reason
		}
	}
	return "", ""
}

// text returns the value that was found, or else the one that is missing.
func (d Diff) text() string {
	if d.Found == nil {
		return fmt.Sprint(d.Expected)
	}
	return fmt.Sprint(d.Found)
}

// differsInGeneratedText reports whether two values differ only in generated text, or one side lacks a stamp such as
// a time. A Secret that lacks a generated key is broken, so that counts.
func (c *Comparison) differsInGeneratedText(d Diff) bool {
	isStamp := d.Change != Changed && d.Object.Kind != "Secret" && Blur(d.text()) == "*"
	return (isStamp || Alike(d.Expected, d.Found, c.blurOf(d))) && !c.differsInUsersText(d)
}

func (c *Comparison) isPodRole(d Diff) bool {
	return d.Object.Kind == "Pod" && !c.Later && isOneOf(d.text(), podRoles)
}

func (c *Comparison) isHarmlessStatus(d Diff) bool {
	return IsStatus(d.Field) && !c.statusIsEvidence(d)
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
func isDefaultPullPolicy(_ *Comparison, d Diff) bool {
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
