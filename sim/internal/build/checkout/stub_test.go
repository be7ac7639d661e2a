package checkout

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// sqlClient queries a database through its own driver.
const sqlClient = `package main

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net"
)

type dialer struct{}

func (dialer) Open(address string) (driver.Conn, error) {
	addresses, err := net.LookupHost(address)
	if err != nil {
		return nil, err
	}
	_, err = net.Dial("tcp", net.JoinHostPort(addresses[0], "5432"))
	return nil, err
}

func queries() {
	sql.Register("dialer", dialer{})
	db, err := sql.Open("dialer", "users.db")
	if err != nil {
		panic(err)
	}
	var name string
	var age int
	err = db.QueryRow("SELECT name,  age FROM users WHERE id = $1", 7).Scan(&name, &age)
	fmt.Println(name, age, err)
	changed, err := db.Exec("DROP TABLE users")
	fmt.Println(changed, err)
}
`

// stubClientMain queries the database and calls a gRPC service.
const stubClientMain = `package main

import (
	"context"
	"crypto/tls"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"
)

func asks(target string, by credentials.TransportCredentials) {
	conn, err := grpc.NewClient(target, grpc.WithTransportCredentials(by))
	if err != nil {
		panic(err)
	}
	client := grpc_health_v1.NewHealthClient(conn)
	answer, err := client.Check(context.Background(), &grpc_health_v1.HealthCheckRequest{Service: "disks"})
	fmt.Println(answer.GetStatus(), err)
	if err != nil {
		return
	}
	stream, err := client.Watch(context.Background(), &grpc_health_v1.HealthCheckRequest{Service: "disks"})
	if err != nil {
		panic(err)
	}
	for {
		answer, err := stream.Recv()
		fmt.Println("then", answer.GetStatus(), err)
		if err != nil {
			return
		}
	}
}

func main() {
	queries()
	asks("plain.svc:50051", insecure.NewCredentials())
	asks("secure.svc:443", credentials.NewTLS(&tls.Config{}))
	asks("nobody.svc:443", insecure.NewCredentials())
}
`

// A stubEngine answers for the external systems that a program dials itself.
type stubEngine struct{ log []string }

func (s *stubEngine) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	turn := protocol.Turn{Until: time.Hour, Done: now >= time.Hour}
	if now == 0 && len(arrivals) == 0 {
		turn.Actions = []protocol.Action{{Kind: protocol.Start, Process: "p"}}
	}
	answers := map[string]string{
		"CONNECT users.db:5432/sql": "", "CONNECT plain.svc:50051/grpc": "", "CONNECT secure.svc:443/grpc": "",
		"SQL users.db:5432/SELECT%20name,%20age%20FROM%20users%20WHERE%20id%20=%20$1": `[{"age": 8, "name": "ann"}]`,
		"GRPC plain.svc:50051/grpc.health.v1.Health/Check":                            `{"status": "SERVING"}`,
		"GRPC plain.svc:50051/grpc.health.v1.Health/Watch":                            `[{"status": "SERVING"}, {"status": "NOT_SERVING"}]`,
		"GRPC secure.svc:443/grpc.health.v1.Health/Check":                             `{"status": "NOT_SERVING"}`,
		"GRPC plain.svc:50051/shop.Disks/Find":                                        `{"name": "a"}`,
		"GRPC secure.svc:443/shop.Disks/Watch":                                        `[{"name": "b"}, {"name": "c"}]`,
	}
	for _, a := range arrivals {
		if a.Kind != protocol.Request {
			s.log = append(s.log, strings.TrimSpace(a.Op+" "+a.Text))
			turn.Done = turn.Done || a.Kind == protocol.Exit
			continue
		}
		request := a.Method + " " + a.System + a.Path
		s.log = append(s.log, strings.TrimSpace(request+" "+string(a.Body)))
		body, known := answers[request]
		answer := protocol.Action{Kind: protocol.Respond, ID: a.ID, Status: 200, Body: []byte(body)}
		switch {
		case known:
		case a.Method == protocol.ToConnect:
			answer = protocol.Action{Kind: protocol.Fail, ID: a.ID, Error: protocol.Refused}
		default:
			answer.Status, answer.Body = 403, []byte("not you")
		}
		turn.Actions = append(turn.Actions, answer)
	}
	return turn
}

// Stubs answer a program's SQL and gRPC calls as they do its HTTP requests.
func TestSQLAndGRPCStubs(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: compiles the gRPC library with the patched runtime")
	}
	own, err := os.ReadFile("../../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile("../../../../go.sum")
	if err != nil {
		t.Fatal(err)
	}
	_, requires, _ := strings.Cut(string(own), "\n")
	dir := testfiles.New(t, map[string]string{"go.mod": "module asking\n" + strings.ReplaceAll(requires, " // indirect", ""), "go.sum": string(sums), "main.go": stubClientMain, "sql.go": sqlClient, "binding.go.txt": mainBinding})
	checkStubs(t, dir, []string{
		"CONNECT plain.svc:50051/grpc",
		`GRPC plain.svc:50051/grpc.health.v1.Health/Check {"service":"disks"}`,
		"info SERVING <nil>",
		`GRPC plain.svc:50051/grpc.health.v1.Health/Watch {"service":"disks"}`,
		"info then SERVING <nil>",
		"info then NOT_SERVING <nil>",
		"info then UNKNOWN EOF",
		"CONNECT secure.svc:443/grpc",
		`GRPC secure.svc:443/grpc.health.v1.Health/Check {"service":"disks"}`,
		"info NOT_SERVING <nil>",
		`GRPC secure.svc:443/grpc.health.v1.Health/Watch {"service":"disks"}`,
		"info then UNKNOWN rpc error: code = PermissionDenied desc = not you",
		"CONNECT nobody.svc:443/grpc",
		`info UNKNOWN rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp: connect: connection refused"`,
	})
}

// checkStubs runs the program in dir, which calls queries and then logs the given lines.
func checkStubs(t *testing.T, dir string, calls []string) {
	t.Helper()
	s := open(t, Config{Tree: Tree{Dir: dir, Package: "."}, Binding: filepath.Join(dir, "binding.go.txt"), Cache: t.TempDir()})
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	want := slices.Concat([]string{
		"CONNECT users.db:5432/sql",
		"SQL users.db:5432/SELECT%20name,%20age%20FROM%20users%20WHERE%20id%20=%20$1 [7]",
		"info ann 8 <nil>",
		"SQL users.db:5432/DROP%20TABLE%20users []",
		"info <nil> not you",
	}, calls, []string{"exit status 0"})
	for range 3 {
		var engine stubEngine
		report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
		if diff := cmp.Diff(want, engine.log); diff != "" || !report.Clean() {
			t.Errorf("want a clean report, got %+v, and (-want +got)\n%s", report, diff)
		}
	}
}
