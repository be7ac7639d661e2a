package simulator_test

import (
	"context"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const containersScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: containers}
given:
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: {name: a, namespace: default, labels: {app: db}}
      spec: {nodeName: node-a, containers: [{name: c, image: i}, {name: beside, image: i}, {name: late, image: i}]}
      status: {containerStatuses: [{name: late, image: i, imageID: "", ready: false, restartCount: 0, state: {waiting: {reason: ContainerCreating}}}]}
  exec:
    - {match: app=other, command: "*", stdout: wrong}
    - {command: "dbctl status *", stdout: fine, exitCode: 3}
  logs:
    - {match: app=other, text: wrong}
    - {container: c, text: "ready\n"}
controllers: [{name: asker, type: toy}]
until: 5s
expect: [{name: there, eventually: 'pod("default/a") != null', within: 1s}]
`

// The API server answers exec and log requests from the scenario's stubs, and the result has advice
// for the rest.
func TestContainersOfAScenario(t *testing.T) {
	scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"containers.yaml": containersScenario}), "containers.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var answers []string
	result := sim.Run(t, scenarios[0], "none", sim.Options{Subjects: []run.RunnableController{{Type: "toy", Variants: []string{"none"}, Run: func(ctx context.Context, env *agent.Env, _ string) error {
		client := http.Client{Transport: env.Transport()}
		for _, command := range []string{"command=dbctl&command=status&command=/a/b", "command=ls"} {
			answer, err := client.Post("http://api/api/v1/namespaces/default/pods/a/exec?stdout=true&"+command, "", nil)
			if err != nil {
				return err
			}
			text, _ := io.ReadAll(answer.Body)
			answers = append(answers, string(text))
		}
		for _, container := range []string{"", "?container=beside", "?container=late"} {
			answer, err := client.Get("http://api/api/v1/namespaces/default/pods/a/log" + container)
			if err != nil {
				return err
			}
			text, _ := io.ReadAll(answer.Body)
			answers = append(answers, string(text))
		}
		<-ctx.Done()
		return nil
	}}}})
	if len(answers) != 5 || answers[0] != `{"exitCode":3,"stderr":"","stdout":"fine"}` || !strings.Contains(answers[1], "add under given: exec:") || answers[2] != "ready\n" || answers[3] != "" ||
		!strings.Contains(answers[4], "is waiting to start: ContainerCreating") {
		t.Errorf("want the stubbed output, advice, the stubbed log, an empty log and a waiting container, found %q", answers)
	}
	if len(result.Remarks) != 2 || !strings.HasPrefix(result.Remarks[0], `no stub answers the exec command "ls": `) || !strings.HasSuffix(result.Remarks[0], `exec: [{command: "ls", stdout: ""}]`) ||
		!strings.HasSuffix(result.Remarks[1], `logs: [{container: "beside", text: ""}]`) {
		t.Errorf("want remarks about the unanswered command and the missing log, found %q", result.Remarks)
	}
	// The snippet in each remark must be valid in a scenario.
	before, _, _ := strings.Cut(containersScenario, "  exec:")
	_, after, _ := strings.Cut(containersScenario, "controllers:")
	for _, remark := range result.Remarks {
		_, lines, _ := strings.Cut(remark, "\n")
		path := filepath.Join(testfiles.New(t, map[string]string{"containers.yaml": before + lines + "\ncontrollers:" + after}), "containers.yaml")
		if _, err := toySimulator(t).Load(path); err != nil {
			t.Errorf("%s\n%v", remark, err)
		}
	}
}
