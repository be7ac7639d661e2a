package controllers

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestTheLimitOfPods(t *testing.T) {
	const ofDeployment = "metadata: {ownerReferences: [{kind: Deployment, name: a, controller: true}]}"
	for _, test := range []struct {
		// Each write is a kind, a name and fields in braces. One without fields deletes the object.
		writes []string
		want   string
	}{
		{[]string{"Deployment a {spec: {replicas: 1000000}}"}, "asks for 1000000: operator has set Deployment default/a to 1000000"},
		{[]string{"ReplicaSet a {spec: {replicas: 10001}}"}, "ReplicaSet default/a"},
		{[]string{"ReplicationController a {spec: {replicas: 10001}}"}, "ReplicationController default/a"},
		{[]string{"StatefulSet a {spec: {replicas: 1}}", "StatefulSet a {spec: {replicas: 2147483647}}", "StatefulSet a"}, "StatefulSet default/a"},
		{[]string{"Job a {spec: {parallelism: 1000000}}"}, "Job default/a"},
		{[]string{"Deployment a {spec: {replicas: 5000}}", "StatefulSet b {spec: {replicas: 5000}}", "Pod c {}"}, "asks for 10001"},

		{[]string{"Deployment a {spec: {replicas: 10000}}", "ReplicaSet b {spec: {replicas: 10000}, " + ofDeployment + "}"}, ""},
		{[]string{"Deployment a {spec: {replicas: 6000}}", "Deployment a {spec: {replicas: 7000}}", "Deployment a", "Deployment b {spec: {replicas: 7000}}"}, ""},
		{[]string{"Job a {spec: {parallelism: 1000000, completions: 2}}", "Job b {spec: {parallelism: 1, completions: 1000000}}"}, ""},
		{[]string{"Job a {spec: {parallelism: 1000000, suspend: true}}"}, ""},
	} {
		var store statetest.ObjectStore
		limit, withoutControllers := NewPodLimit(slices.Collect(maps.Values(podMakers))), NewPodLimit([]string{"workloads"})
		for _, write := range test.writes {
			var change engine.Change
			if words := strings.SplitN(write, " ", 3); len(words) == 3 {
				change = store.Write(t, words[0], words[1], words[2][1:len(words[2])-1])
			} else {
				change = store.Delete(words[0], words[1])
			}
			limit.Observe("operator", []engine.Change{change})
			withoutControllers.Observe("operator", []engine.Change{change})
		}
		if got := limit.Excess(); (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("%q: got %q, want %q", test.writes, got, test.want)
		}
		if got := withoutControllers.Excess(); got != "" {
			t.Errorf("%q: want no limit for workloads that get no pods, got %q", test.writes, got)
		}
	}
}
