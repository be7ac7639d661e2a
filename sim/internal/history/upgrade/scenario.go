// Package upgrade tests the replacement of one release of an operator with another in a running cluster. It
// extends a scenario of the old release with the takeover by the new one, and finds the hazards in its run.
package upgrade

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// OldPrefix starts the names of the old release's processes and source trees.
const OldPrefix = "old-"

// A Deployed is a scenario as one release runs it, with what that release installs.
type Deployed struct {
	// Scenario is the text of a generated scenario.
	Scenario []byte
	// Tree is the name of the source tree of controllers that name none.
	Tree string
	// Installed are the CRDs and the other objects of the installation, in the order in which to apply them.
	Installed []map[string]any
}

// A Takeover is the moment at which the old processes stop.
type Takeover struct {
	At time.Duration
	// Rollback lets the old release take over again, once the new one has converged.
	Rollback bool
	// Apart stops the processes of one release before those of the other start.
	Apart bool
}

const (
	// Overlap is how long both releases run during a rolling update.
	Overlap = 10 * time.Second
	// settleTime is how long a release has to converge after it took over. It includes the expiry of a Lease.
	settleTime = 5 * time.Minute
)

// Last returns the time at which the last release starts to take over, which is when its objects are applied.
func (t Takeover) Last() time.Duration {
	if t.Rollback {
		return t.At + settleTime - Overlap
	}
	return t.At - Overlap
}

// A document is the part of a scenario file that an upgrade changes.
type document struct {
	APIVersion  string           `json:"apiVersion"`
	Kind        string           `json:"kind"`
	Metadata    map[string]any   `json:"metadata"`
	Description string           `json:"description"`
	Given       map[string]any   `json:"given"`
	Controllers []map[string]any `json:"controllers"`
	Timeline    []map[string]any `json:"timeline"`
	Until       string           `json:"until"`
	Expect      []map[string]any `json:"expect,omitempty"`
}

// Scenario returns the scenario of the old release, in which the new one takes over. It belongs into the folder
// of the old release's scenarios.
func Scenario(from, to *Deployed, t Takeover) ([]byte, error) {
	var d, next document
	if err := yaml.Unmarshal(from.Scenario, &d); err != nil {
		return nil, fmt.Errorf("the scenario of the old release: %w", err)
	}
	if err := yaml.Unmarshal(to.Scenario, &next); err != nil {
		return nil, fmt.Errorf("the scenario of the new release: %w", err)
	}
	old, fresh := d.retire(from.Tree), names(next.Controllers)
	for _, c := range next.Controllers {
		c["leaderElection"] = leaseOf(c["name"])
	}
	d.Controllers = append(next.Controllers, d.Controllers...)
	d.merge(next.Given)
	d.Timeline = slices.Concat(events(0, "crash", fresh), d.Timeline, t.handover(from, to, old, fresh, t.At))
	if t.Rollback {
		d.Timeline = append(d.Timeline, t.handover(to, from, fresh, old, t.At+settleTime)...)
	}
	d.Metadata["name"], d.Until = ids.UpgradeScenario, syntax.ShortDuration(t.Last()+Overlap+settleTime)
	d.Expect = slices.DeleteFunc(d.Expect, func(check map[string]any) bool { return check["deletionsComplete"] == nil })
	return yaml.Marshal(d)
}

// leaseOf returns a Lease for the old and the new process of a program. Naming one makes them replicas: their
// own leader election is on, and a webhook is answered by whichever runs.
func leaseOf(program any) string { return fmt.Sprint("default/", program) }

// retire renames the processes of the scenario to those of the old release, and returns the new names.
func (d *document) retire(tree string) []any {
	programs := names(d.Controllers)
	for _, c := range d.Controllers {
		c["leaderElection"], c["variant"] = leaseOf(c["name"]), "none"
		if c["tree"] == nil {
			c["tree"], c["program"] = tree, c["name"]
		}
		if c["program"] == nil {
			c["program"] = c["name"]
		}
		c["name"], c["tree"] = fmt.Sprint(OldPrefix, c["name"]), fmt.Sprint(OldPrefix, c["tree"])
		delete(c, "type")
	}
	for _, e := range d.Timeline {
		for _, keyword := range []string{"crash", "restart"} {
			if slices.Contains(programs, e[keyword]) {
				e[keyword] = fmt.Sprint(OldPrefix, e[keyword])
			}
		}
	}
	if rbac, ok := d.Given["rbac"].(map[string]any); ok {
		exempt, _ := rbac["exempt"].([]any)
		for i, name := range exempt {
			exempt[i] = fmt.Sprint(OldPrefix, name)
		}
	}
	return names(d.Controllers)
}

// merge adds the stubs and the granted permissions of the new release. Roles are enforced only if both enforce them.
func (d *document) merge(given map[string]any) {
	for _, keyword := range []string{"systems", "applications", "exec", "logs"} {
		unite(d.Given, given, keyword)
	}
	ours, enforced := d.Given["rbac"].(map[string]any)
	theirs, both := given["rbac"].(map[string]any)
	if !enforced || !both {
		delete(d.Given, "rbac")
		return
	}
	unite(ours, theirs, "allow")
	unite(ours, theirs, "exempt")
}

// unite adds the items of a list in from to the same list in to.
func unite(to, from map[string]any, list string) {
	more, _ := from[list].([]any)
	for _, item := range more {
		if have, _ := to[list].([]any); !slices.ContainsFunc(have, func(other any) bool { return reflect.DeepEqual(item, other) }) {
			to[list] = append(have, item)
		}
	}
}

func names(controllers []map[string]any) (all []any) {
	for _, c := range controllers {
		all = append(all, c["name"])
	}
	return all
}

func events(at time.Duration, keyword string, values []any) (all []map[string]any) {
	for _, value := range values {
		all = append(all, map[string]any{"at": syntax.ShortDuration(at), keyword: value})
	}
	return all
}

// handover returns the events with which one release replaces another, whose processes stop at the given time.
func (t Takeover) handover(from, to *Deployed, stopping, starting []any, at time.Duration) []map[string]any {
	applied, deleted := changedObjects(from.Installed, to.Installed)
	if t.Apart {
		return slices.Concat(events(at, "crash", stopping), events(at, "apply", applied), events(at, "delete", deleted), events(at+time.Second, "restart", starting))
	}
	return slices.Concat(events(at-Overlap, "apply", applied), events(at-Overlap+time.Second, "restart", starting), events(at, "crash", stopping), events(at, "delete", deleted))
}

// changedObjects returns the objects that an upgrade applies, and the roles and bindings that it deletes.
func changedObjects(from, to []map[string]any) (applied, deleted []any) {
	find := func(list []map[string]any, object map[string]any) int {
		return slices.IndexFunc(list, func(other map[string]any) bool { return maps.Equal(identify(other), identify(object)) })
	}
	for _, object := range to {
		switch i, kind := find(from, object), object["kind"]; {
		case i >= 0 && (reflect.DeepEqual(from[i], object) || slices.Contains([]any{"Namespace", "Node", "Service", "StorageClass"}, kind)):
		case slices.Contains([]any{"Pod", "ReplicaSet", "Deployment", "StatefulSet"}, kind) && i >= 0: // the operator's own
		default:
			applied = append(applied, object)
		}
	}
	for _, object := range from {
		if object["apiVersion"] == "rbac.authorization.k8s.io/v1" && find(to, object) < 0 {
			deleted = append(deleted, identify(object))
		}
	}
	return applied, deleted
}

// identify returns the fields by which an event identifies an object.
func identify(object map[string]any) map[string]any {
	u := unstructured.Unstructured{Object: object}
	return map[string]any{"apiVersion": u.GetAPIVersion(), "kind": u.GetKind(), "name": jsonobj.KeyOf(object)}
}
