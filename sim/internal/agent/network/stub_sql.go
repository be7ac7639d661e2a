package network

import (
	"bytes"
	"cmp"
	"context"
	"database/sql/driver"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

//go:linkname sqlHook database/sql.vmreplayDatabase
var sqlHook func(driver.Connector) driver.Connector

// A sqlConnector replaces the connector of any database/sql driver with a stub.
type sqlConnector struct {
	network  *Network
	original driver.Connector
}

func (n *Network) database(own driver.Connector) driver.Connector { return &sqlConnector{n, own} }

// Connect implements driver.Connector. Only the real driver knows the database's address, so
// Connect lets it dial, records the address and refuses the connection. A driver that dials nothing
// has an embedded database, which is used without a stub.
func (s *sqlConnector) Connect(ctx context.Context) (driver.Conn, error) {
	var address string
	done := s.network.startProbe(&address)
	conn, err := s.original.Connect(context.WithValue(ctx, probeKey{}, &address))
	done()
	if address == "" {
		return conn, err
	}
	opened, err := s.network.connect(ctx, address, "/sql")
	if err != nil {
		return nil, err
	}
	if opened.Header.Get(protocol.StreamID) != "" { // a Go handler speaks the database's own protocol
		return s.original.Connect(ctx)
	}
	return &sqlConn{s.network, address}, nil
}

// Driver implements driver.Connector.
func (s *sqlConnector) Driver() driver.Driver { return s.original.Driver() }

// probeKey is the context key of the variable that receives the address that a driver dials.
type probeKey struct{}

// startProbe records and refuses the dials of the calling goroutine until done is called. It serves
// drivers that do not pass their context on to the dialer.
func (n *Network) startProbe(address *string) (done func()) {
	driver := goroutine.Current()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.probes == nil {
		n.probes = map[string]*string{}
	}
	n.probes[driver] = address
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.probes, driver)
	}
}

// recordProbe records the address and returns true if the dial comes from a driver that is being
// probed.
func (n *Network) recordProbe(ctx context.Context, address string) bool {
	at, ok := ctx.Value(probeKey{}).(*string)
	if !ok {
		n.mu.Lock()
		at = n.probes[goroutine.Current()]
		n.mu.Unlock()
	}
	if at == nil {
		return false
	}
	*at = address
	return true
}

// A sqlConn is a connection to a database stub, whose answers come from the scenario. Transactions
// succeed and have no effect.
type sqlConn struct {
	network *Network
	address string
}

// QueryContext implements driver.QueryerContext.
func (s *sqlConn) QueryContext(ctx context.Context, statement string, args []driver.NamedValue) (driver.Rows, error) {
	answer, err := s.ask(ctx, statement, args)
	if err != nil {
		return nil, err
	}
	return newSQLRows(statement, answer), nil
}

// ExecContext implements driver.ExecerContext. If the stub answers with a number, that is the
// number of rows affected.
func (s *sqlConn) ExecContext(ctx context.Context, statement string, args []driver.NamedValue) (driver.Result, error) {
	answer, err := s.ask(ctx, statement, args)
	if number, ok := answer.(json.Number); ok && err == nil {
		n, err := number.Int64()
		return sqlResult(n), err
	}
	return sqlResult(1), err
}

// A sqlResult is the number of rows that a statement affected.
type sqlResult int64

// RowsAffected implements driver.Result.
func (c sqlResult) RowsAffected() (int64, error) { return int64(c), nil }

// LastInsertId implements driver.Result. It always succeeds, since a program calls it only if its
// real database supports it.
func (sqlResult) LastInsertId() (int64, error) { return 1, nil }

func (s *sqlConn) ask(ctx context.Context, statement string, args []driver.NamedValue) (answer any, err error) {
	values := make([]any, len(args))
	for i, a := range args {
		values[i] = a.Value
	}
	return s.network.askStub(ctx, protocol.MethodSQL, s.address, strings.Join(strings.Fields(statement), " "), values)
}

// askStub sends a statement or command with its arguments to the scenario's stub and decodes the
// answer.
func (n *Network) askStub(ctx context.Context, method, address, text string, args []any) (answer any, err error) {
	body, err := json.Marshal(args)
	if err != nil {
		return nil, err
	}
	r := &http.Request{Method: method, URL: &url.URL{Scheme: "tcp", Host: address, Path: "/" + text}, Body: io.NopCloser(bytes.NewReader(body))}
	reply, err := n.env.Systems().RoundTrip(r.WithContext(ctx))
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	content, err := io.ReadAll(reply.Body)
	if err != nil || len(content) == 0 && reply.StatusCode < http.StatusBadRequest {
		return nil, err
	}
	if reply.StatusCode >= http.StatusBadRequest {
		return nil, &statusError{reply.StatusCode, string(content)}
	}
	d := json.NewDecoder(bytes.NewReader(content))
	d.UseNumber()
	if d.Decode(&answer) != nil {
		return string(content), nil
	}
	return answer, nil
}

// A statusError is a stub's answer with an HTTP error status.
type statusError struct {
	status int
	text   string
}

func (r *statusError) Error() string { return cmp.Or(r.text, http.StatusText(r.status)) }

// Ping implements driver.Pinger.
func (s *sqlConn) Ping(context.Context) error { return nil }

// CheckNamedValue implements driver.NamedValueChecker. It accepts any argument.
func (s *sqlConn) CheckNamedValue(*driver.NamedValue) error { return nil }

// Prepare implements driver.Conn.
func (s *sqlConn) Prepare(text string) (driver.Stmt, error) { return &sqlStmt{s, text}, nil }

// Begin implements driver.Conn.
func (s *sqlConn) Begin() (driver.Tx, error) { return s, nil }

// BeginTx implements driver.ConnBeginTx. It accepts any isolation level.
func (s *sqlConn) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) { return s, nil }

// Commit implements driver.Tx.
func (s *sqlConn) Commit() error { return nil }

// Rollback implements driver.Tx.
func (s *sqlConn) Rollback() error { return nil }

// Close implements driver.Conn.
func (s *sqlConn) Close() error { return nil }

// A sqlStmt is a prepared statement.
type sqlStmt struct {
	*sqlConn
	text string
}

// NumInput implements driver.Stmt.
func (s *sqlStmt) NumInput() int { return -1 }

// ExecContext implements driver.StmtExecContext.
func (s *sqlStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.sqlConn.ExecContext(ctx, s.text, args)
}

// QueryContext implements driver.StmtQueryContext.
func (s *sqlStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.sqlConn.QueryContext(ctx, s.text, args)
}

// Exec implements driver.Stmt.
func (s *sqlStmt) Exec([]driver.Value) (driver.Result, error) { return nil, driver.ErrSkip }

// Query implements driver.Stmt.
func (s *sqlStmt) Query([]driver.Value) (driver.Rows, error) { return nil, driver.ErrSkip }
