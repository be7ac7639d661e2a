package cluster_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/history/values"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// webPod returns the event that creates a pod with the label app=web. spec holds further fields.
func webPod(name, image, spec string) string {
	return fmt.Sprintf("{at: 0s, apply: {apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default, labels: {app: web}}, "+
		"spec: {nodeName: node-a, containers: [{name: c, image: %q}], %s}}}, ", name, image, spec)
}

// failuresOf runs a timeline twice, and returns the messages of the checks that fail. end must hold at the end.
func failuresOf(t *testing.T, given, timeline, end string) (messages string) {
	t.Helper()
	end = strings.NewReplacer("A.", `pod("default/a").status.`, "B.", `pod("default/b").status.`, "C.", `pod("default/c").status.`).Replace(end)
	text := fmt.Sprintf("apiVersion: vmreplay/v1alpha1\nkind: Scenario\nmetadata: {name: pods}\ngiven: {%s}\nuntil: 2m\n"+
		"timeline: [%s{name: late, at: 100s, mark: true}]\nexpect: [{name: end, of: late, eventually: '%s', within: 1s}]\n", given, timeline, end)
	scenario, err := loadScenario(filepath.Join(testfiles.New(t, map[string]string{"pods.yaml": text}), "pods.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range runTwice(t, scenario).Checks {
		if !c.OK {
			messages += c.Name + ": " + c.Message + "\n"
		}
	}
	return messages
}

func TestFailPod(t *testing.T) {
	const (
		byName     = "{at: 20s, failPod: default/a}, "
		bySelector = "{at: 20s, failPod: {selector: app=web}}, "
		cluster    = "fakes: cluster"
	)
	web, pending := webPod("a", "web", ""), webPod("a", values.MissingImage, "")
	for _, c := range []struct{ name, given, timeline, end, problem string }{
		{"the containers restart", cluster, web + byName,
			`A.phase == "Running" && A.containerStatuses[0].ready && A.containerStatuses[0].restartCount == 1 && A.containerStatuses[0].lastState.terminated.exitCode == 1`, ""},
		{"the pod fails", cluster, webPod("a", "web", "restartPolicy: Never") + byName,
			`A.phase == "Failed" && A.containerStatuses[0].state.terminated.exitCode == 1`, ""},
		{"a selector chooses the first running pod", cluster, pending + webPod("b", "web", "") + webPod("c", "web", "") + bySelector,
			`A.phase == "Pending" && B.containerStatuses[0].restartCount == 1 && C.containerStatuses[0].restartCount == 0`, ""},
		{"no such pod", cluster, byName, "true", "expected a running pod, found none for default/a"},
		{"no pod matches", cluster, bySelector, "true", "there is no Pod with the labels app=web"},
		{"the pod does not run", cluster, pending + bySelector, `A.phase == "Pending"`, "expected a running pod, found none for app=web"},
		{"no kubelet", "fakes: [scheduler]", web + byName, `A.phase == "Pending"`, "the kubelet fake"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := failuresOf(t, c.given, c.timeline, c.end)
			if !strings.Contains(got, c.problem) || (got == "") != (c.problem == "") || strings.HasPrefix(got, "end: ") {
				t.Errorf("got the failures %q, want %q", got, c.problem)
			}
		})
	}
}

func TestUnreachableRegistry(t *testing.T) {
	const stuck = `A.phase == "Pending" && A.containerStatuses[0].state.waiting.reason in ["ErrImagePull", "ImagePullBackOff"]`
	missing := webPod("a", values.MissingImage, "")
	for _, c := range []struct{ name, pods, timeline, end string }{
		{"the image is never pulled", "[]", missing + webPod("b", "example.com/"+kubelet.UnreachableRegistry+"web", ""), stuck + ` && B.phase == "Running"`},
		{"a rule about something else", "[{match: app=web, ready: after 2s}]", missing, stuck},
		{"a rule about pulling wins", "[{match: app=web, pull: after 2s}]", missing, `A.phase == "Running"`},
		{"a corrected image starts", "[]", missing + "{at: 30s, patch: {kind: Pod, name: default/a, merge: {spec: {containers: [{name: c, image: 'web:1'}]}}}}, ", `A.phase == "Running"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := failuresOf(t, "fakes: cluster, pods: "+c.pods, c.timeline, c.end); got != "" {
				t.Error(got)
			}
		})
	}
}
