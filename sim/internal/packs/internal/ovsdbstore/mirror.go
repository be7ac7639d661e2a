package ovsdbstore

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

// A mirror keeps an object in the API server for each row. Checks, oracles and fakes read those objects.
type mirror struct {
	api     fakekit.API
	tables  map[string]*table // by kind; nil for a table without a CRD
	records map[reference]*record
	written map[engine.Ref]map[string]any // the fields of each object, as last written
	// given holds the scenario's names of its rows. A row without a name of its own keeps that one.
	given map[reference]string
}

// barePorts takes the place of a missing CRD of ports, because the fake ovn-controllers always need the ports.
var barePorts = &table{kind: northbound.Kind, fields: portFields}

func (m *mirror) table(kind string) *table {
	t, known := m.tables[kind]
	if known {
		return t
	}
	if crd, err := m.api.Get(engine.Ref{Kind: crdKind, Name: crdName(kind)}); err == nil {
		t = tableOf(crd.Content())
	} else if kind == northbound.Kind {
		t = barePorts
	}
	m.tables[kind] = t
	return t
}

// apply takes the rows that a transaction has changed. It changes nothing if a row is malformed.
func (m *mirror) apply(changed []Row) error {
	records := map[reference]*record{}
	maps.Copy(records, m.records)
	for _, row := range changed {
		id, t := reference(row.UUID), m.table(kindOf(row.Database, row.Table))
		if row.Deleted || t == nil {
			delete(records, id)
			continue
		}
		r, err := t.decode(row)
		if err != nil {
			return err
		}
		r.name = cmp.Or(r.name, m.given[id])
		records[id] = r
	}
	m.records = records
	return m.sync()
}

// sync looks at all rows, because a change of one row may rename others.
func (m *mirror) sync() error {
	names, wanted := namesOf(m.records), map[engine.Ref]map[string]any{}
	var outdated []engine.Ref
	for id, r := range m.records {
		ref := engine.Ref{Kind: r.kind, Name: names[id]}
		if r.object == nil || len(r.references) > 0 {
			r.object = resolved(r.values, names).(map[string]any)
		}
		if wanted[ref] = r.object; !reflect.DeepEqual(r.object, m.written[ref]) {
			outdated = append(outdated, ref)
		}
	}
	for ref := range m.written {
		if wanted[ref] == nil {
			outdated = append(outdated, ref)
		}
	}
	slices.SortFunc(outdated, state.CompareRefs)
	for _, ref := range outdated {
		if err := m.write(ref, wanted[ref]); err != nil {
			return fmt.Errorf("the %s %s: %w", ref.Kind, ref.Name, err)
		}
	}
	m.written = wanted
	return nil
}

// write gives an object the fields of its row, or deletes the object if fields is nil.
func (m *mirror) write(ref engine.Ref, fields map[string]any) error {
	if fields == nil {
		if err := m.api.Delete(ref, metav1.DeleteOptions{}); !apierrors.IsNotFound(err) {
			return err
		}
		return nil
	}
	content := map[string]any{"apiVersion": northbound.APIVersion, "kind": ref.Kind, "metadata": map[string]any{"name": ref.Name}}
	maps.Copy(content, fields)
	old, err := m.api.Get(ref)
	switch {
	case apierrors.IsNotFound(err):
		_, err = m.api.Create(content)
	case err == nil:
		content["metadata"] = old.Content()["metadata"]
		if chassis, claimed := old.Content()[chassisField]; claimed && ref.Kind == northbound.Kind {
			content[chassisField] = chassis
		}
		_, err = m.api.Update(content, "")
	}
	return err
}
