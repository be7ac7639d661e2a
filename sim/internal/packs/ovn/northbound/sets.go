package northbound

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A setTable is a table whose rows are named sets that network policies refer to.
type setTable struct {
	word   string // the table's name within operation names
	kind   string
	column string // the column that holds the members
}

var (
	portGroups  = setTable{"port-group", "PortGroup", "ports"}
	addressSets = setTable{"address-set", "AddressSet", "addresses"}
)

// Resources returns the resources for all tables, for apiserver.Options.
func Resources() []apiserver.Resource {
	return []apiserver.Resource{Resource(), portGroups.resource(), addressSets.resource()}
}

func (t setTable) resource() apiserver.Resource {
	name := strings.ToLower(t.kind)
	return apiserver.Resource{Group: groupVersion.Group, Version: groupVersion.Version, Plural: name + "s", Singular: name, Kind: t.kind, Internal: true}
}

func init() {
	for _, t := range []setTable{portGroups, addressSets} {
		reads["list-"+t.word+"s"] = t.list
		operations["create-"+t.word] = operation{"name", 1, t.create}
		operations["delete-"+t.word] = operation{"name", 1, func(d *DB, args []string) error { return d.drop(t.kind, args[0]) }}
		operations["add-to-"+t.word] = operation{"name, member", 2, t.add}
		operations["remove-from-"+t.word] = operation{"name, member", 2, t.remove}
	}
}

// list returns a JSON object that maps each set's name to its members.
func (t setTable) list(d *DB, args []string) ([]byte, error) {
	if len(args) > 0 {
		return nil, fmt.Errorf("%s list-%ss: want no arguments, found %q", System, t.word, args)
	}
	all := map[string][]string{}
	for _, o := range d.api.List(t.kind, "") {
		all[o.Ref().Name] = t.members(o)
	}
	return json.Marshal(all)
}

func (t setTable) members(o *apiserver.Object) []string {
	all, _, _ := unstructured.NestedStringSlice(o.Content(), t.column) // a row from a scenario may lack the column
	return all
}

// create creates an empty set. It leaves an existing set unchanged.
func (t setTable) create(d *DB, args []string) error {
	_, err := d.api.Create(map[string]any{"apiVersion": APIVersion, "kind": t.kind, "metadata": map[string]any{"name": args[0]}, t.column: []any{}})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

func (t setTable) add(d *DB, args []string) error {
	if t == portGroups {
		if _, err := d.row(args[1]); err != nil {
			return err
		}
	}
	return t.set(d, args[0], args[1], true)
}

func (t setTable) remove(d *DB, args []string) error { return t.set(d, args[0], args[1], false) }

// set adds a member to a set if the argument "in" is true, and removes it otherwise. It skips the
// write if nothing would change.
func (t setTable) set(d *DB, name, member string, in bool) error {
	o, err := d.api.Get(engine.Ref{Kind: t.kind, Name: name})
	if err != nil || slices.Contains(t.members(o), member) == in {
		return err
	}
	members := slices.DeleteFunc(t.members(o), func(m string) bool { return m == member })
	if in {
		members = append(members, member)
	}
	slices.Sort(members)
	content := fakekit.Edit(o.Content())
	if err := unstructured.SetNestedStringSlice(content, members, t.column); err != nil {
		return err
	}
	_, err = d.api.Update(content, "")
	return err
}
