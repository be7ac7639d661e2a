package replies

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

var repository = map[string]string{
	"api/types.go": `package api
type Phase string
const (Down Phase = "down"; Active Phase = "active")
type Header struct{ Code int ` + "`json:\"code\"`" + ` }
type Cluster struct {
	Header
	Color   string
	Phase   Phase ` + "`json:\"phase,omitempty\"`" + `
	Ready, Paused bool
	Members []*Cluster ` + "`json:\"-\"`" + `
	Shards  []int
	Error   *struct{ Message string }
}
type Loop struct{ Next *Loop }`,
	"client/client.go": `package client
import "example.org/api"
func get(path string, into interface{}) error {
	resp, _ := http.Get(path)
	return json.NewDecoder(resp.Body).Decode(into)
}
func health() error {
	cluster := &api.Cluster{}
	get(base, cluster)
	if cluster.Color != "blue" { return errors.New("not yet") }
	return nil
}
func version() {
	var v struct{ Version string }
	json.Unmarshal(fetch("/api/version"), &v)
}
func loop() { var l api.Loop; json.Unmarshal(fetch("/loop"), &l) }
func joined() bool {
	out := run("dbctl", "members", "list")
	if strings.Contains(out, "split brain") { return false }
	return strings.Contains(out, "state: joined")
}
func ping() error {
	if output := run("dbping"); strings.TrimSpace(output) != "PONG" { return errNoPong }
	return nil
}
func stable() bool {
	log.Info("checking")
	info, _ := client.Info(ctx, "replication").Result()
	fields := parse(info)
	if v, ok := fields["master_link_status"]; ok && v != "up" { return false }
	if fields["loading"] == "1" { return false }
	return true
}`,
	"client/client_test.go": `package client
func TestVersion(t *testing.T) {
	mux.HandleFunc("/api/version", func(w http.ResponseWriter, r *http.Request) {
		w.Write([]byte(` + "`" + `{"version": "failed"}` + "`" + `))
		json.NewEncoder(w).Encode(map[string]string{"version": "8.1"})
	})
}`,
	"client/testdata/cluster.json": `{"color": "green", "ready": true, "shards": [7]}`,
	"client/testdata/other.json":   `{"color": "red", "wheels": 4, "doors": 2}`,
	"client/broken.go":             `package client; func "/api/version"`,
}

func TestFor(t *testing.T) {
	dir := testfiles.New(t, repository)
	source := Open(dir, func(path string) string { return filepath.Join(dir, strings.TrimPrefix(path, "example.org/")) })
	for name, c := range map[string]struct {
		request AppRequest
		from    string
		want    []string
	}{
		"a type that a caller passes": {AppRequest{"get", "/health", [][]callstack.Frame{callstack.ParseAll([]string{"client/client.go:4 get", "client/client.go:9 health"})}}, "the type Cluster (client/client.go:9)", []string{
			`{"code":0,"color":"blue","paused":false,"phase":"active","ready":true,"shards":[]}`,
			`{"color":"green","ready":true,"shards":[7]}`,
			`{"code":0,"color":"blue","paused":false,"phase":"active","ready":true,"shards":[1]}`,
			`{"code":0,"color":"blue","paused":false,"phase":"active","ready":false,"shards":[]}`,
		}},
		"a path without a stack": {AppRequest{"get", "/api/version", nil}, "the type at client/client.go:15", []string{`{"version":"1.0.0"}`, `{"version":"8.1"}`, `{"version":"failed"}`}},
		"a recursive type":       {AppRequest{"get", "/loop", nil}, "the type Loop", []string{strings.Repeat(`{"next":`, maxDepth-1) + "{}" + strings.Repeat("}", maxDepth-1)}},
		"searched output":        {AppRequest{Exec, "sh -c dbctl members list", nil}, "the text that joined looks for", []string{`"state: joined\n"`}},
		"compared output":        {AppRequest{Exec, "dbping", nil}, "the text that ping looks for", []string{`"PONG"`}},
		"INFO": {AppRequest{Redis, "info *", nil}, "the fields that stable reads", []string{
			`"loading:0\r\nmaster_link_status:up\r\nrole:master\r\n"`, `"loading:0\r\nmaster_link_status:up\r\nrole:slave\r\n"`,
		}},
		"nothing is known": {AppRequest{"get", "/", nil}, "", nil},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			all := slices.DeleteFunc(source.For(c.request), func(r Reply) bool { return r.PerPod })
			for _, reply := range all {
				text, _ := json.Marshal(reply.Answer)
				got = append(got, string(text))
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Fatalf("(-want +got):\n%s", diff)
			}
			if len(all) > 0 && !strings.HasPrefix(all[0].From, c.from) {
				t.Errorf("want the first from %q, found %q", c.from, all[0].From)
			}
		})
	}
}
