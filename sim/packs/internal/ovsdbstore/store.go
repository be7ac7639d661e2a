// Package ovsdbstore keeps the rows of the OVSDB server that package ovncheckout runs beside the real controller.
package ovsdbstore

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/packs/ovn/northbound"
)

// System is the name by which an OVSDB server in a controller's process addresses the Store in Env.Call.
const System = "ovsdb"

// Operations of the Store.
const (
	// opTransact takes the name of the decision point, an ID, and the changed rows as a JSON list.
	opTransact = "transact"
	// opStored takes an ID, and tells a server that got no reply whether its transaction was stored.
	opStored = "stored"
	// opRows returns all rows.
	opRows = "rows"
)

const databaseName, portTable = "OVN_Northbound", "Logical_Switch_Port"

// A Row is a row of any table. Its columns are in the notation of RFC 7047.
type Row struct {
	Database, Table, UUID string
	Columns               map[string]json.RawMessage `json:",omitempty"`
	Deleted               bool                       `json:",omitempty"`
}

// A Store is the disk of the OVSDB server that runs beside the real controller, for one run. It copies the logical
// switch ports to the API server, where checks and the fake ovn-controllers see them. Nothing is copied back.
type Store struct {
	api    standin.API
	rows   map[string]Row  // by UUID
	stored map[string]bool // the IDs of the transactions
}

// New returns an empty store.
func New(api standin.API) *Store {
	return &Store{api: api, rows: map[string]Row{}, stored: map[string]bool{}}
}

// IsRead reports whether an operation of the Store changes nothing.
func IsRead(op string) bool { return op != opTransact }

// Call executes one operation.
func (s *Store) Call(op string, args []string) ([]byte, error) {
	if len(s.rows) == 0 {
		if err := s.addInitialRows(); err != nil {
			return nil, fmt.Errorf("%s: %w", System, err)
		}
	}
	switch {
	case op == opTransact && len(args) == 3:
		return nil, s.transact(args[1], args[2])
	case op == opStored && len(args) == 1:
		return json.Marshal(s.stored[args[0]])
	case op == opRows && len(args) == 0:
		return json.Marshal(slices.SortedFunc(maps.Values(s.rows), func(a, b Row) int { return cmp.Compare(a.UUID, b.UUID) }))
	}
	return nil, fmt.Errorf("%s: expected %s NAME ID ROWS, %s ID or %s, found %s with %d arguments", System, opTransact, opStored, opRows, op, len(args))
}

func (s *Store) transact(id, text string) error {
	var changed []Row
	if err := json.Unmarshal([]byte(text), &changed); err != nil {
		return fmt.Errorf("%s %s: expected a list of rows: %w", System, opTransact, err)
	}
	if err := s.copyPorts(changed); err != nil {
		return fmt.Errorf("%s %s: %w", System, opTransact, err)
	}
	for _, row := range changed {
		if s.rows[row.UUID] = row; row.Deleted {
			delete(s.rows, row.UUID)
		}
	}
	s.stored[id] = true
	return nil
}

// copyPorts writes the changed ports in the order of their names. One transaction may replace a port with another of
// the same name.
func (s *Store) copyPorts(changed []Row) error {
	ports := map[string]*Row{}
	for i, row := range changed {
		if row.Database != databaseName || row.Table != portTable {
			continue
		}
		var name string
		if err := json.Unmarshal(row.Columns["name"], &name); err != nil {
			return fmt.Errorf("expected a name in the port %s: %w", row.UUID, err)
		}
		if ports[name] == nil || !row.Deleted {
			ports[name] = &changed[i]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(ports)) {
		if err := s.copyPort(name, ports[name]); err != nil {
			return fmt.Errorf("the port %s: %w", name, err)
		}
	}
	return nil
}

// copyPort keeps the chassis of an existing object, which the fake ovn-controllers own.
func (s *Store) copyPort(name string, row *Row) error {
	if row.Deleted {
		if err := s.api.Delete(engine.Ref{Kind: northbound.Kind, Name: name}, metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
			return err
		}
		return nil
	}
	content := map[string]any{"apiVersion": northbound.APIVersion, "kind": northbound.Kind, "metadata": map[string]any{"name": name}}
	old, absent := s.api.Get(engine.Ref{Kind: northbound.Kind, Name: name})
	if absent == nil {
		content = standin.Edit(old.Content())
	} else if !apierrors.IsNotFound(absent) {
		return absent
	}
	for field, column := range map[string]string{"externalIDs": "external_ids", "options": "options"} {
		entries, err := mapColumn(row.Columns[column])
		if err != nil {
			return fmt.Errorf("expected a map in the column %s: %w", column, err)
		}
		if content[field] = entries; len(entries) == 0 {
			delete(content, field)
		}
	}
	var err error
	if absent == nil {
		_, err = s.api.Update(content, "")
	} else {
		_, err = s.api.Create(content)
	}
	return err
}

// mapColumn decodes ["map", [[KEY, VALUE], ...]]. A row omits a column that is empty.
func mapColumn(column json.RawMessage) (map[string]any, error) {
	if column == nil {
		return nil, nil
	}
	var pairs [][2]string
	if err := json.Unmarshal(column, &[]any{new(string), &pairs}); err != nil {
		return nil, err
	}
	entries := map[string]any{}
	for _, pair := range pairs {
		entries[pair[0]] = pair[1]
	}
	return entries, nil
}
