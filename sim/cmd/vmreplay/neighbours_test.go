package main

import (
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// One program of a run calls another over HTTP, which queries the API server to answer. Repeated
// runs are identical.
func TestNeighbours(t *testing.T) {
	shareBuildCache(t)
	t.Chdir("testdata/neighbours")
	code, out, err := call(t, "show", "bought.yaml")
	if code != exitOK || !strings.Contains(out, "buyer  call GET  shop /color                  404\n") ||
		!strings.Contains(out, "buyer logs info: 2030/01/01 00:00:06 OK application/json <nil>") {
		t.Errorf("want a color once there is one, got %d\n%s%s", code, out, err)
	}
	if code, out, err := call(t, "run", "bought.yaml", "--repeat", "5"); code != exitOK {
		t.Errorf("want equal runs, got %d\n%s%s", code, out, err)
	}
}

// doctor serves the gRPC health of a service named "disks".
const doctor = `package main

import (
	"log"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
)

func main() {
	of := health.NewServer()
	of.SetServingStatus("disks", grpc_health_v1.HealthCheckResponse_NOT_SERVING)
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, of)
	at, err := net.Listen("tcp", ":9000")
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(server.Serve(at))
}
`

const patient = `package main

import (
	"context"
	"log"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"
)

func main() {
	log.SetFlags(0)
	time.Sleep(time.Second)
	conn, err := grpc.NewClient("doctor.default:50051", grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	for _, what := range []string{"disks", "nets"} {
		answer, err := grpc_health_v1.NewHealthClient(conn).Check(context.Background(), &grpc_health_v1.HealthCheckRequest{Service: what})
		log.Print(what, ": ", answer.GetStatus(), " ", err)
	}
	select {}
}
`

// Programs of one run can also call each other over gRPC, using the message types that both import.
func TestNeighboursByRPC(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: compiles the gRPC library with the patched runtime")
	}
	shareBuildCache(t)
	own, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile("../../../go.sum")
	if err != nil {
		t.Fatal(err)
	}
	_, requires, _ := strings.Cut(string(own), "\n")
	t.Chdir(testfiles.New(t, map[string]string{
		"go.mod": "module neighbours.example\n" + strings.ReplaceAll(requires, " // indirect", ""), "go.sum": string(sums),
		"doctor/main.go": doctor, "patient/main.go": patient,
		"vmreplay.yaml": `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: doctor, package: ./doctor, main: {services: {doctor.default.svc:50051: "9000"}}}
  - {name: patient, package: ./patient, main: {}}
`,
		"asked.yaml": `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: asked}
controllers: [{name: doctor, tree: doctor, program: operator}, {name: patient, tree: patient, program: operator}]
until: 10s
`,
	}))
	code, out, problem := call(t, "show", "asked.yaml")
	for _, want := range []string{"disks: NOT_SERVING <nil>\n", "nets: UNKNOWN rpc error: code = NotFound desc = unknown service\n"} {
		if code != exitOK || !strings.Contains(out, want) {
			t.Errorf("want %q, got %d\n%s%s", want, code, out, problem)
		}
	}
}
