package simulator_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// runPods runs a pod scenario twice, and fails the test if the runs differ.
func runPods(t *testing.T, fakes, pods string, events ...string) *run.Result {
	t.Helper()
	text := fmt.Sprintf(`apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pods}
given: {fakes: %s, pods: %s}
timeline: [%s]
until: 100s
expect: [{name: few, never: 'pods().size() > 2'}]
`, fakes, pods, strings.Join(events, ", "))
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
	line := strings.TrimSpace(fakekit.String(pod, "status", "phase") + " " + fakekit.String(pod, "status", "reason"))
	if fakekit.String(fakekit.Condition(pod, "Initialized"), "status") == "False" {
		line += " Init"
	}
	if fakekit.String(fakekit.Condition(pod, "Ready"), "status") == "True" {
		line += " Ready"
	}
	for _, c := range slices.Concat(fakekit.Items(pod, "status", "initContainerStatuses"), fakekit.Items(pod, "status", "containerStatuses")) {
		state := fakekit.String(c, "state", "waiting", "reason")
		if code, ended := fakekit.Int(c, "state", "terminated", "exitCode"); ended {
			state = fmt.Sprint(code)
		} else if state == "" {
			state = map[bool]string{true: "runs", false: "starts"}[fakekit.Bool(c, "started")]
		}
		restarts, _ := fakekit.Int(c, "restartCount")
		line += " " + fakekit.String(c, "image") + "=" + state + strings.Repeat("+", int(restarts))
	}
	return line
}
