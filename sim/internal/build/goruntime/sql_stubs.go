package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var sqlStubs = &patch.Patch{
	Name:      "sql-stubs",
	Purpose:   "lets a stub answer in place of a SQL database",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("database/sql/sql.go", "OpenDB").Prepend(`
			if vmreplayDatabase != nil {
				c = vmreplayDatabase(c)
			}`),
	},
	Adds: added("database/sql/vmreplay.go"),
}
