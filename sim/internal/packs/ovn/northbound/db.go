package northbound

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// System is the name by which controllers address the database in Env.Call.
const System = "ovn-nb"

// Operations of the database.
const (
	// OpList lists the rows that match the given external IDs, such as "pod=default/vm", or all
	// rows if there are no arguments. It returns a JSON list of Row, sorted by name.
	OpList = "list"
	// OpSetMigrateOptions takes a port, a source chassis and a target chassis. It allows the port
	// on both chassis; the target activates it after a reverse ARP.
	OpSetMigrateOptions = "set-migrate-options"
	// OpResetMigrateOptions takes a port and a chassis, and pins the port to that chassis. It
	// leaves a port without requested-chassis unchanged.
	OpResetMigrateOptions = "reset-migrate-options"
	// OpCleanMigrateOptions takes a port and removes both migration options.
	OpCleanMigrateOptions = "clean-migrate-options"
	// OpDelete takes a port and deletes it. A missing port is not an error.
	OpDelete = "delete"
)

// IsRead reports whether op is a read. A real client serves reads from its local copy of the
// database, so they take no virtual time.
func IsRead(op string) bool { return reads[op] != nil }

var reads = map[string]func(d *DB, args []string) ([]byte, error){OpList: (*DB).list}

// A Row is a port as returned by OpList. Its external ID "pod" is the "namespace/name" of the VMI
// or pod that owns the port.
type Row struct {
	Name        string            `json:"name"`
	ExternalIDs map[string]string `json:"externalIDs,omitempty"`
	Options     map[string]string `json:"options,omitempty"`
	Chassis     string            `json:"chassis,omitempty"` // the chassis that claimed the port; empty if none did
}

// A DB serves calls to the database. Each call is one transaction and takes effect immediately.
type DB struct{ api fakekit.API }

// NewDB returns a database that stores its rows in api.
func NewDB(api fakekit.API) *DB { return &DB{api} }

// An operation describes a call that writes to the database.
type operation struct {
	args string
	n    int
	do   func(d *DB, args []string) error
}

var operations = map[string]operation{
	OpSetMigrateOptions:   {"port, source, target", 3, setMigrateOptions},
	OpResetMigrateOptions: {"port, chassis", 2, resetMigrateOptions},
	OpCleanMigrateOptions: {"port", 1, cleanMigrateOptions},
	OpDelete:              {"port", 1, deletePort},
}

// Call executes one operation. Reads return JSON and writes return nil. Call fails if the operation
// or port is unknown, the arguments are wrong, or the API server rejects the write.
func (d *DB) Call(op string, args []string) ([]byte, error) {
	if read := reads[op]; read != nil {
		return read(d, args)
	}
	o, ok := operations[op]
	if !ok {
		all := append(slices.Sorted(maps.Keys(reads)), slices.Sorted(maps.Keys(operations))...)
		return nil, fmt.Errorf("%s: no operation %q: want one of %s", System, op, strings.Join(all, ", "))
	}
	if len(args) != o.n {
		return nil, fmt.Errorf("%s %s: want %d arguments (%s), found %d: %q", System, op, o.n, o.args, len(args), args)
	}
	if err := o.do(d, args); err != nil {
		return nil, fmt.Errorf("%s %s %s: %w", System, op, args[0], err)
	}
	return nil, nil
}

func (d *DB) list(args []string) ([]byte, error) {
	want := map[string]string{}
	for _, arg := range args {
		key, value, ok := strings.Cut(arg, "=")
		if !ok {
			return nil, fmt.Errorf("%s %s: want external ids as key=value, found %q", System, OpList, arg)
		}
		want[key] = value
	}
	rows := []Row{}
	for _, o := range d.api.List(Kind, "") {
		if row := rowOf(o); row.has(want) {
			rows = append(rows, row)
		}
	}
	return json.Marshal(rows)
}

func rowOf(r engine.Revision) Row {
	c := r.Content()
	return Row{
		Name:        r.Ref().Name,
		ExternalIDs: stringMap(fakekit.Map(c, "externalIDs")),
		Options:     stringMap(fakekit.Map(c, "options")),
		Chassis:     fakekit.String(c, "chassis"),
	}
}

func (r Row) has(ids map[string]string) bool {
	for key, value := range ids {
		if r.ExternalIDs[key] != value {
			return false
		}
	}
	return true
}

func stringMap(m map[string]any) map[string]string {
	if len(m) == 0 {
		return nil
	}
	out := make(map[string]string, len(m))
	for k, v := range m {
		out[k], _ = v.(string)
	}
	return out
}

func setMigrateOptions(d *DB, args []string) error {
	return d.change(args[0], map[string]string{
		OptionRequestedChassis: args[1] + "," + args[2],
		OptionActivation:       ActivationRARP,
	})
}

func resetMigrateOptions(d *DB, args []string) error {
	o, err := d.row(args[0])
	if err != nil || fakekit.String(o.Content(), "options", OptionRequestedChassis) == "" {
		return err
	}
	return d.change(args[0], map[string]string{OptionRequestedChassis: args[1], OptionActivation: ""})
}

func cleanMigrateOptions(d *DB, args []string) error {
	return d.change(args[0], map[string]string{OptionRequestedChassis: "", OptionActivation: ""})
}

// deletePort deletes a port and removes it from its port groups, which hold only weak references in
// OVN.
func deletePort(d *DB, args []string) error {
	for _, group := range d.api.List(portGroups.kind, "") {
		if err := portGroups.set(d, group.Ref().Name, args[0], false); err != nil {
			return err
		}
	}
	return d.drop(Kind, args[0])
}

func (d *DB) drop(kind, name string) error {
	err := d.api.Delete(engine.Ref{Kind: kind, Name: name}, metav1.DeleteOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// change sets the given options on a port and removes those whose value is empty. It skips the
// write if nothing would change.
func (d *DB) change(port string, options map[string]string) error {
	o, err := d.row(port)
	if err != nil {
		return err
	}
	content, changed := fakekit.Edit(o.Content()), false
	for _, key := range []string{OptionRequestedChassis, OptionActivation} {
		value, ok := options[key]
		if !ok || value == fakekit.String(content, "options", key) {
			continue
		}
		changed = true
		if value == "" {
			fakekit.Remove(content, "options", key)
		} else {
			fakekit.Set(content, value, "options", key)
		}
	}
	if !changed {
		return nil
	}
	_, err = d.api.Update(content, "")
	return err
}

func (d *DB) row(port string) (*apiserver.Object, error) {
	o, err := d.api.Get(engine.Ref{Kind: Kind, Name: port})
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("no logical switch port %q: the database has %s", port, d.names())
	}
	return o, err
}

func (d *DB) names() string {
	var names []string
	for _, o := range d.api.List(Kind, "") {
		names = append(names, o.Ref().Name)
	}
	slices.Sort(names)
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}
