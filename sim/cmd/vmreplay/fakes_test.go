package main

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// newStoreRepository returns a copy of the operator that manages a replicated store.
func newStoreRepository(t *testing.T) *repository {
	t.Helper()
	shareBuildCache(t)
	r := &repository{t, copyFixture(t, "../../../fixtures/examples/store", "my operator")}
	t.Chdir(r.dir)
	return r
}

// Without an answer the Store never becomes ready. With an empty one, the operator promotes its pod for ever. The
// sample has one pod, so only a run with more shows that the others must follow the first.
func TestTryDerivesAReply(t *testing.T) {
	r := newStoreRepository(t)
	out := r.try("--budget 1 --kind Store --scenario store-created --write", exitOK,
		"an answer to get: /health from port 8080 of the pods with app=store, with which the Store gets further",
		`{"follows":"${peers[0].metadata.name}","role":"${pod.metadata.name == peers[0].metadata.name ? 'primary' : 'other'}","synced":true}`,
		"from the type health (cmd/store.go:")
	if strings.Contains(out, "10.244.") {
		t.Errorf("want no pod address, got\n%s", out)
	}
	t.Run("a second search", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: TestStoredChoicesAreNotSearchedAgain covers stored choices")
		}
		if out := (&repository{t, r.dir}).try("--budget 1 --kind Store", exitOK, "became ready"); strings.Contains(out, "an answer to") {
			t.Errorf("want the written replies to answer, got\n%s", out)
		}
	})
}

// faultyHandler fakes the store, unless its image names a mistake.
const faultyHandler = `//go:build ignore

package fake

import (
	"encoding/json"
	"net/http"
)

type pod struct {
	Spec struct{ Containers []struct{ Image string } }
}

func New(p pod) http.HandlerFunc {
	role, follows := "replica", ""
	return func(w http.ResponseWriter, r *http.Request) {
		switch p.Spec.Containers[0].Image {
		case "panics":
			panic("no disk")
		case "blocks":
			select {}
		case "floods":
			w.Write(make([]byte, 100<<20))
		}
		var body struct{ Primary string }
		switch json.NewDecoder(r.Body).Decode(&body); r.URL.Path {
		case "/promote":
			role, follows = "primary", ""
		case "/follow":
			role, follows = "replica", body.Primary
		}
		json.NewEncoder(w).Encode(map[string]any{"role": role, "follows": follows, "synced": true})
	}
}
`

// restartScenario fails if the pods forget their roles when the operator restarts.
const restartScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: restart}
given: {fakes: cluster, crds: [../config/crd]}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, apply: {apiVersion: store.example/v1, kind: Store, metadata: {name: db, namespace: default}, spec: {replicas: 2, image: store}}}
  - {at: 90s, restart: operator}
until: 3m
expect: [{name: stays-ready, eventually: 'store("default/db").status.phase == "Ready"', within: 80s, lasting: true}]
`

func TestGoHandler(t *testing.T) {
	r := newStoreRepository(t)
	r.write("fakes/store.go", faultyHandler)
	r.write("vmreplay.yaml", `apiVersion: vmreplay/v1alpha1
kind: Project
trees: [{name: operator, package: ./cmd, main: {}}]
applications: [{name: store, match: app=store, handler: fakes/store.go}]
`)
	t.Run("its state survives a crash of the operator", func(t *testing.T) {
		r.write("scenarios/restart.yaml", restartScenario)
		expect(t, []string{"run", "scenarios", "--tree", "operator", "--repeat", "2"}, exitOK)
	})
	const panicked = "get /health in pod default/db-0: the handler panicked at store.go:19: no disk"
	for image, want := range map[string]string{
		"panics": panicked,
		"blocks": "the handler did not return",
		"floods": "expected a reply of at most 8 MiB",
	} {
		t.Run(image+" in a run", func(t *testing.T) {
			r.write("faulty/restart.yaml", strings.Replace(restartScenario, "image: store", "image: "+image, 1))
			if code, out, err := call(t, "run", "faulty", "--tree", "operator"); code == exitOK || !strings.Contains(out+err, want) {
				t.Errorf("want %q, got %d\n%s%s", want, code, out, err)
			}
		})
	}
	t.Run("panics in try", func(t *testing.T) {
		r.write("config/samples/store.yaml", "{apiVersion: store.example/v1, kind: Store, metadata: {name: db}, spec: {replicas: 1, image: panics}}")
		code, out, _ := call(t, "try", "--jobs", "1", "--histories", "0", "--budget", "1", "--scenario", "store-created,backup-created")
		if !strings.Contains(out, "store-created: the fake application store failed") || !strings.Contains(out, panicked) || !strings.Contains(out, "backup-created") || code == exitFailed {
			t.Errorf("want %q, the other kind searched, and no finding, got\n%s", panicked, out)
		}
	})
}
