package network

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net/http"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
)

// A fakeHost gives the same response to every request.
type fakeHost struct {
	agent.Host
	fixedResponse
}

func (d fakeHost) Transport() http.RoundTripper { return d.fixedResponse }

// A fakeConnector is a driver that only dials. If context is true it dials from another goroutine
// with the caller's context; otherwise it dials from the same goroutine without it.
type fakeConnector struct {
	network *Network
	context bool
}

func (c fakeConnector) Connect(ctx context.Context) (driver.Conn, error) {
	if !c.context {
		_, err := c.network.Dial(context.Background(), "tcp", "db.svc:5432")
		return nil, err
	}
	ended := make(chan error)
	go func() {
		_, err := c.network.Dial(ctx, "tcp", "db.svc:5432")
		ended <- err
	}()
	return nil, <-ended
}

func (c fakeConnector) Driver() driver.Driver { return nil }

// openStubDB opens a database that gives the same answer to every statement.
func openStubDB(text string, context bool) *sql.DB {
	n := &Network{env: agent.NewEnv("p", nil, false, fakeHost{fixedResponse: fixedResponse{200, text}})}
	return sql.OpenDB(n.database(fakeConnector{n, context}))
}

// Columns are ordered as in the statement, even if one name is part of another.
func TestRows(t *testing.T) {
	for answer, want := range map[string]string{
		`{"id": 1, "name": "ann", "valid": true}`:                              "[true ann 1]",
		`[{"id": 1, "valid": null}, {"name": "bob"}]`:                          "[<nil> <nil> 1][<nil> bob <nil>]",
		`[[false, "2001-02-03T04:05:06Z", 1.5], ["a", {"b": 2}, 12345678901]]`: `[false 2001-02-03 04:05:06 +0000 UTC 1.5][a {"b":2} 12345678901]`,
		`{}`: "", `[]`: "", ``: "",
	} {
		rows, err := openStubDB(answer, true).Query("SELECT valid, u.Name, id FROM users u WHERE id > $1", 0)
		if err != nil {
			t.Fatal(err)
		}
		defer rows.Close()
		var got string
		for rows.Next() {
			row := make([]any, 3)
			if err := rows.Scan(&row[0], &row[1], &row[2]); err != nil {
				t.Error(answer, err)
			}
			got += fmt.Sprint(row)
		}
		if got != want || rows.Err() != nil {
			t.Errorf("%s: want %s, found %s and %v", answer, want, got, rows.Err())
		}
	}
}

// Transactions start with any options, and statements return their result.
func TestTransactions(t *testing.T) {
	tx, err := openStubDB("3", false).BeginTx(t.Context(), &sql.TxOptions{Isolation: sql.LevelSerializable, ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	did, err := tx.Exec("INSERT INTO users VALUES (?)", "ann")
	if err != nil {
		t.Fatal(err)
	}
	changed, err := did.RowsAffected()
	if changed != 3 || err != nil {
		t.Errorf("want 3 rows changed, found %d and %v", changed, err)
	}
	if id, err := did.LastInsertId(); id != 1 || err != nil {
		t.Errorf("want an id, found %d and %v", id, err)
	}
	if err := tx.Commit(); err != nil {
		t.Error(err)
	}
}
