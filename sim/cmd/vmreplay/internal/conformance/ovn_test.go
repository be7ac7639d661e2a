//go:build conformance

package conformance

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/ovn-kubernetes/libovsdb/client"
	"github.com/ovn-kubernetes/libovsdb/model"
	"github.com/ovn-kubernetes/libovsdb/ovsdb"
	"k8s.io/apimachinery/pkg/util/wait"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

// A switchPort holds the columns of a Logical_Switch_Port row that migrations use.
type switchPort struct {
	UUID        string            `ovsdb:"_uuid"`
	Name        string            `ovsdb:"name"`
	Options     map[string]string `ovsdb:"options"`
	ExternalIDs map[string]string `ovsdb:"external_ids"`
}

// A logicalSwitch refers to ports. The database deletes ports that nothing refers to.
type logicalSwitch struct {
	UUID  string   `ovsdb:"_uuid"`
	Name  string   `ovsdb:"name"`
	Ports []string `ovsdb:"ports"`
}

const sequences = 50

// TestOVN sends random operations of a network controller to a real northbound database and to the
// fake one. The rows must be equal after each operation.
func TestOVN(t *testing.T) {
	nb := startNorthbound(t)
	for seed := range sequences {
		steps := rapid.SliceOfN(rapid.Custom(drawCall), 4, 12).Example(seed + 1)
		server := apiserver.New(apiserver.Options{Seed: 1, Resources: []apiserver.Resource{northbound.Resource()}})
		db := northbound.NewDB(server)
		ports := []string{fmt.Sprintf("vm-%d.a", seed), fmt.Sprintf("vm-%d.b", seed)}
		for _, p := range ports {
			nb.addPort(p)
			loadPort(t, server, p)
		}
		for i, step := range steps {
			port := ports[i%2]
			ok := t.Run(fmt.Sprintf("seed %d, step %d, %s", seed+1, i+1, step.op), func(t *testing.T) {
				_, err := db.Call(step.op, append([]string{port}, step.chassis...))
				if err != nil {
					t.Fatal(err)
				}
				nb.do(port, step)
				if diff := cmp.Diff(nb.options(port), rowsOf(t, db)[port]); diff != "" {
					t.Errorf("options of %s (-real +fake):\n%s", port, diff)
				}
			})
			finalSummary.count("OVN operations", ok)
		}
	}
}

type ovnCall struct {
	op      string
	chassis []string
}

func drawCall(r *rapid.T) ovnCall {
	node := rapid.SampledFrom([]string{"node-a", "node-b", "node-c"})
	switch rapid.IntRange(0, 2).Draw(r, "op") {
	case 0:
		return ovnCall{northbound.OpSetMigrateOptions, []string{node.Draw(r, "source"), node.Draw(r, "target")}}
	case 1:
		return ovnCall{northbound.OpResetMigrateOptions, []string{node.Draw(r, "chassis")}}
	}
	return ovnCall{op: northbound.OpCleanMigrateOptions}
}

func loadPort(t *testing.T, server *apiserver.Server, name string) {
	t.Helper()
	r := northbound.Resource()
	_, err := server.Load(map[string]any{
		"apiVersion": r.Group + "/" + r.Version, "kind": r.Kind,
		"metadata": map[string]any{"name": name}, "externalIDs": map[string]any{"pod": "default/" + name}, "options": map[string]any{},
	})
	if err != nil {
		t.Fatal(err)
	}
}

func rowsOf(t *testing.T, db *northbound.DB) map[string]map[string]string {
	t.Helper()
	data, err := db.Call(northbound.OpList, nil)
	if err != nil {
		t.Fatal(err)
	}
	var rows []northbound.Row
	if err := json.Unmarshal(data, &rows); err != nil {
		t.Fatal(err)
	}
	all := map[string]map[string]string{}
	for _, r := range rows {
		all[r.Name] = map[string]string{}
		maps.Copy(all[r.Name], r.Options)
	}
	return all
}

// An ovnServer is the real database with a client.
type ovnServer struct {
	t      *testing.T
	client client.Client
}

func startNorthbound(t *testing.T) *ovnServer {
	t.Helper()
	schema := os.Getenv("OVN_NB_SCHEMA")
	if _, err := os.Stat(schema); err != nil {
		t.Fatalf("OVN_NB_SCHEMA=%q is not a file: run `make conformance`, which finds the schema or names the packages that provide it", schema)
	}
	t.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin")
	dir := t.TempDir()
	file, socket := filepath.Join(dir, "nb.db"), filepath.Join(dir, "nb.sock")
	if out, err := exec.Command("ovsdb-tool", "create", file, schema).CombinedOutput(); err != nil {
		t.Fatalf("ovsdb-tool: %v\n%s", err, out)
	}
	server := exec.Command("ovsdb-server", "--remote=punix:"+socket, "--unixctl="+filepath.Join(dir, "ctl"), file)
	server.SysProcAttr = proctree.DiesWithParent()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill() // the process may have exited already
		_ = server.Wait()         // the error only reports that the process was killed
	})
	// The socket's file exists before the server listens on it, so only a connection shows that the server is ready.
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		conn, err := net.Dial("unix", socket)
		if err != nil {
			return false, nil //nolint:nilerr // the poll tries again
		}
		return true, conn.Close()
	})
	if err != nil {
		t.Fatalf("ovsdb-server did not open %s: %v", socket, err)
	}
	return &ovnServer{t: t, client: connect(t, "unix:"+socket)}
}

func connect(t *testing.T, endpoint string) client.Client {
	t.Helper()
	tables, err := model.NewClientDBModel("OVN_Northbound", map[string]model.Model{
		"Logical_Switch": &logicalSwitch{}, "Logical_Switch_Port": &switchPort{}})
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.NewOVSDBClient(tables, client.WithEndpoint(endpoint))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	if _, err := c.MonitorAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	return c
}

func (n *ovnServer) transact(ops []ovsdb.Operation, err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
	results, err := n.client.Transact(n.t.Context(), ops...)
	if err != nil {
		n.t.Fatal(err)
	}
	if _, err := ovsdb.CheckOperationResults(results, ops); err != nil {
		n.t.Fatal(err)
	}
}

func (n *ovnServer) addPort(name string) {
	n.t.Helper()
	row, err := n.client.Create(&switchPort{UUID: "port", Name: name, ExternalIDs: map[string]string{"pod": "default/" + name}})
	if err != nil {
		n.t.Fatal(err)
	}
	holder, err := n.client.Create(&logicalSwitch{UUID: "holder", Name: "of-" + name, Ports: []string{"port"}})
	n.transact(append(row, holder...), err)
}

// row reads a port from the client's cache, waiting until the cache has it.
func (n *ovnServer) row(name string) *switchPort {
	n.t.Helper()
	var found []switchPort
	err := wait.PollUntilContextTimeout(n.t.Context(), time.Millisecond, waitTimeout, true, func(ctx context.Context) (bool, error) {
		err := n.client.WhereCache(func(p *switchPort) bool { return p.Name == name }).List(ctx, &found)
		return len(found) == 1, err
	})
	if err != nil {
		n.t.Fatalf("port %s: %v", name, err)
	}
	return &found[0]
}

// do updates a port as a network controller does: it reads the row, changes its options and writes
// them.
func (n *ovnServer) do(port string, c ovnCall) {
	n.t.Helper()
	row := n.row(port)
	options := map[string]string{}
	maps.Copy(options, row.Options)
	switch c.op {
	case northbound.OpSetMigrateOptions:
		options[northbound.OptionRequestedChassis] = c.chassis[0] + "," + c.chassis[1]
		options[northbound.OptionActivation] = northbound.ActivationRARP
	case northbound.OpResetMigrateOptions:
		if options[northbound.OptionRequestedChassis] == "" {
			return
		}
		options[northbound.OptionRequestedChassis] = c.chassis[0]
		delete(options, northbound.OptionActivation)
	case northbound.OpCleanMigrateOptions:
		delete(options, northbound.OptionRequestedChassis)
		delete(options, northbound.OptionActivation)
	}
	row.Options = options
	n.transact(n.client.Where(row).Update(row, &row.Options))
	err := wait.PollUntilContextTimeout(n.t.Context(), time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		return maps.Equal(n.row(port).Options, options), nil
	})
	if err != nil {
		n.t.Fatalf("the options of %s never became %v: %v", port, options, err)
	}
}

func (n *ovnServer) options(port string) map[string]string {
	n.t.Helper()
	// Read from the server, not from the client's cache.
	op := ovsdb.Operation{Op: ovsdb.OperationSelect, Table: "Logical_Switch_Port", Columns: []string{"options"},
		Where: []ovsdb.Condition{ovsdb.NewCondition("name", ovsdb.ConditionEqual, port)}}
	results, err := n.client.Transact(n.t.Context(), op)
	if err != nil || len(results) != 1 || len(results[0].Rows) != 1 {
		n.t.Fatalf("selecting port %s: %v, %+v", port, err, results)
	}
	options := map[string]string{}
	given, ok := results[0].Rows[0]["options"].(ovsdb.OvsMap)
	if !ok {
		n.t.Fatalf("options of %s: want a map, found %T", port, results[0].Rows[0]["options"])
	}
	for k, v := range given.GoMap {
		options[k.(string)] = v.(string)
	}
	return options
}
