package network

import (
	"cmp"
	"database/sql/driver"
	"encoding/json"
	"io"
	"maps"
	"regexp"
	"slices"
	"time"
)

// sqlRows is the result of a query.
type sqlRows struct {
	columns   []string
	remaining [][]driver.Value
}

// Columns implements driver.Rows.
func (r *sqlRows) Columns() []string { return r.columns }

// Close implements driver.Rows.
func (r *sqlRows) Close() error { return nil }

// Next implements driver.Rows.
func (r *sqlRows) Next(to []driver.Value) error {
	if len(r.remaining) == 0 {
		return io.EOF
	}
	copy(to, r.remaining[0])
	r.remaining = r.remaining[1:]
	return nil
}

// newSQLRows converts a stub's answer, one row or a list of rows, to a query result. A row is a
// map, a list or a single value. Named columns are ordered by where they appear in the statement.
// An empty map yields no row.
func newSQLRows(statement string, answer any) *sqlRows {
	all, isList := answer.([]any)
	if !isList && answer != nil {
		all = []any{answer}
	}
	r := &sqlRows{}
	named := map[string]bool{}
	for _, row := range all {
		of, _ := row.(map[string]any)
		for name := range of {
			named[name] = true
		}
	}
	place := func(name string) int {
		at := regexp.MustCompile(`(?i)(^|\W)` + regexp.QuoteMeta(name) + `(\W|$)`).FindStringIndex(statement)
		if at == nil {
			return len(statement)
		}
		return at[0]
	}
	r.columns = slices.SortedFunc(maps.Keys(named), func(a, b string) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b))
	})
	for _, row := range all {
		var values []driver.Value
		switch row := row.(type) {
		case map[string]any:
			for _, name := range r.columns {
				values = append(values, sqlValue(row[name]))
			}
		case []any:
			for _, v := range row {
				values = append(values, sqlValue(v))
			}
		default:
			values = []driver.Value{sqlValue(row)}
		}
		if len(values) == 0 {
			continue
		}
		for len(r.columns) < len(values) {
			r.columns = append(r.columns, "column")
		}
		r.remaining = append(r.remaining, values)
	}
	return r
}

// sqlValue converts a JSON value to one that database/sql can scan.
func sqlValue(v any) driver.Value {
	switch v := v.(type) {
	case json.Number:
		if n, err := v.Int64(); err == nil {
			return n
		}
		f, err := v.Float64()
		if err != nil {
			return v.String()
		}
		return f
	case string:
		if t, err := time.Parse(time.RFC3339, v); err == nil {
			return t
		}
		return v
	case bool, nil:
		return v
	}
	text, err := json.Marshal(v)
	if err != nil {
		return nil
	}
	return string(text)
}
