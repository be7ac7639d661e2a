package cluster_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// newProcess returns a process in an empty test cluster.
func newProcess(t *testing.T) (*clustertest.Stage, *fakekit.Fake) {
	s := clustertest.New(t, nil)
	return s, fakekit.New(s.Host(), "part")
}

var configMap = engine.Ref{Kind: "ConfigMap", Namespace: "default", Name: "one"}

const configMapOne = `
apiVersion: v1
kind: ConfigMap
metadata: {name: one, namespace: default, uid: uid-1, labels: {team: red}}
data: {a: "1"}
`

const configMapTwo = `
apiVersion: v1
kind: ConfigMap
metadata: {name: two, namespace: default, uid: uid-2, labels: {team: blue}}
data: {a: "2"}
`
