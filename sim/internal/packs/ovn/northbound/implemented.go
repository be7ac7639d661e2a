package northbound

import "github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"

// rowName is the column that repeats the name of a row's object.
var rowName = []string{"name"}

var portRows = implemented.Subtree{Kind: Kind, Fields: implemented.FieldSet{Honoured: []string{"chassis", "externalIDs", "options"}, Data: rowName}}

var _ = implemented.BySystem(System, implemented.SupportStatement{
	Component: "the fake OVN database",
	Group:     groupVersion.Group,
	Subtrees:  []implemented.Subtree{portRows, portGroups.rows(), addressSets.rows()},
})

// Which columns of a port count depends on the database, so the fake states none.
var _ = implemented.ByFake(Fake.Name)

func (t setTable) rows() implemented.Subtree {
	return implemented.Subtree{Kind: t.kind, Fields: implemented.FieldSet{Honoured: []string{t.column}, Data: rowName}}
}
