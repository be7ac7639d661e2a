// Package ovsdbstore keeps the rows of the OVSDB server that package ovncheckout runs beside the real controller.
package ovsdbstore

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// System is the name by which an OVSDB server in a controller's process addresses the Store in Env.Call.
const System = "ovsdb"

// Operations of the Store.
const (
	// opTransact takes the name of the decision point, an ID, and the changed rows as a JSON list. It returns the
	// rows that other programs have added, which the server has to insert.
	opTransact = "transact"
	// opStored takes an ID, and tells a server that got no reply whether its transaction was stored.
	opStored = "stored"
	// opAdded takes an ID, and repeats the reply to that transaction.
	opAdded = "added"
	// opRows returns all rows.
	opRows = "rows"
)

const databaseName, southboundName, portTable = "OVN_Northbound", "OVN_Southbound", "Logical_Switch_Port"

// A Row is a row of any table. Its columns are in the notation of RFC 7047.
type Row struct {
	Database, Table, UUID string
	Columns               map[string]json.RawMessage `json:",omitempty"`
	Deleted               bool                       `json:",omitempty"`
}

// A Store is the disk of the OVSDB server that runs beside the real controller, for one run. It copies the rows to the
// API server. Only the objects with which a scenario starts are copied back.
type Store struct {
	api     fakekit.API
	mirror  mirror
	rows    map[string]Row     // by UUID
	replies map[string][]Row   // by the ID of the transaction
	chassis map[string]chassis // by node
	issued  int                // the number of UUIDs that newUUID has returned
}

// New returns an empty store.
func New(api fakekit.API) *Store {
	return &Store{
		api: api, mirror: mirror{api: api, tables: map[string]*table{}, given: map[reference]string{}},
		rows: map[string]Row{}, replies: map[string][]Row{}, chassis: map[string]chassis{},
	}
}

// IsRead reports whether an operation of the Store changes nothing.
func IsRead(op string) bool { return op != opTransact }

// Call executes one operation.
func (s *Store) Call(op string, args []string) ([]byte, error) {
	answer, err := s.answer(op, args)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", System, op, err)
	}
	return json.Marshal(answer)
}

func (s *Store) answer(op string, args []string) (any, error) {
	if s.issued == 0 {
		if err := s.addInitialRows(); err != nil {
			return nil, err
		}
	}
	switch {
	case op == opTransact && len(args) == 3:
		return s.transact(args[1], args[2])
	case op == opStored && len(args) == 1:
		_, stored := s.replies[args[0]]
		return stored, nil
	case op == opAdded && len(args) == 1:
		return s.replies[args[0]], nil
	case op == opRows && len(args) == 0:
		_, err := s.registerChassis()
		return slices.SortedFunc(maps.Values(s.rows), func(a, b Row) int { return cmp.Compare(a.UUID, b.UUID) }), err
	}
	return nil, fmt.Errorf("expected %s NAME ID ROWS, %s ID, %s ID or %s, found %s with %d arguments", opTransact, opStored, opAdded, opRows, op, len(args))
}

func (s *Store) transact(id, text string) ([]Row, error) {
	var changed []Row
	if err := json.Unmarshal([]byte(text), &changed); err != nil {
		return nil, fmt.Errorf("expected a list of rows: %w", err)
	}
	if err := s.commit(changed); err != nil {
		return nil, err
	}
	added, err := s.registerChassis()
	s.replies[id] = added
	return added, err
}

func (s *Store) commit(changed []Row) error {
	if len(changed) == 0 {
		return nil
	}
	if err := s.mirror.apply(changed); err != nil {
		return err
	}
	for _, row := range changed {
		if s.rows[row.UUID] = row; row.Deleted {
			delete(s.rows, row.UUID)
		}
	}
	return nil
}
