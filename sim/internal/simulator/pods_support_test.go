package simulator_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/run"
)

// runPods runs a pod scenario twice, and fails the test if the runs differ.
func runPods(t *testing.T, standIns, pods string, events ...string) *run.Result {
	t.Helper()
	text := fmt.Sprintf(`apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pods}
given: {fakes: %s, pods: %s}
timeline: [%s]
until: 100s
expect: [{name: few, never: 'pods().size() > 2'}]
`, standIns, pods, strings.Join(events, ", "))
	file := filepath.Join(t.TempDir(), "pods.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	simulator, err := sim.New()
	if err != nil {
		t.Fatal(err)
	}
	scenarios, err := simulator.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	first, second := sim.Run(t, scenarios[0], "none", sim.Options{Seed: 7}), sim.Run(t, scenarios[0], "none", sim.Options{Seed: 7})
	if r := run.Confirm(first, second); r.Status != run.Judged {
		t.Fatal(r.Status, r.Detail)
	}
	return first
}

func podAt(at, node, spec string) string {
	return fmt.Sprintf("{at: %s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: p, labels: {app: db}}, spec: {nodeName: %s, %s}}}", at, node, spec)
}

func podChangedAt(at, spec string) string {
	return fmt.Sprintf("{at: %s, patch: {kind: Pod, name: default/p, merge: {spec: {%s}}}}", at, spec)
}

func podDeletedAt(at string) string {
	return fmt.Sprintf("{at: %s, delete: {kind: Pod, name: default/p}}", at)
}

// podStatuses returns one line for each pod status that the kubelet wrote, starting with the time
// in seconds.
func podStatuses(r *run.Result) (lines string) {
	for _, s := range r.Trace.Steps {
		for _, c := range s.Changes {
			if s.Point.Process == "kubelet" && s.Point.Verb == "patch" && c.After != nil {
				lines += fmt.Sprintf("\n%d %s", int(s.At.Seconds()), podInShort(c.After.Content()))
			}
		}
	}
	return lines
}

func podInShort(pod map[string]any) string {
	line := strings.TrimSpace(standin.String(pod, "status", "phase") + " " + standin.String(pod, "status", "reason"))
	if standin.String(standin.Condition(pod, "Initialized"), "status") == "False" {
		line += " Init"
	}
	if standin.String(standin.Condition(pod, "Ready"), "status") == "True" {
		line += " Ready"
	}
	for _, c := range slices.Concat(standin.Items(pod, "status", "initContainerStatuses"), standin.Items(pod, "status", "containerStatuses")) {
		state := standin.String(c, "state", "waiting", "reason")
		if code, ended := standin.Int(c, "state", "terminated", "exitCode"); ended {
			state = fmt.Sprint(code)
		} else if state == "" {
			state = map[bool]string{true: "runs", false: "starts"}[standin.Bool(c, "started")]
		}
		restarts, _ := standin.Int(c, "restartCount")
		line += " " + standin.String(c, "image") + "=" + state + strings.Repeat("+", int(restarts))
	}
	return line
}
