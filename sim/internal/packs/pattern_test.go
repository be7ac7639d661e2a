package packs_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/wildcard"
)

// createConfigMaps watches ConfigMaps, creates three, and reads two. The VMI of the fixture owns the last two.
func createConfigMaps(ctx context.Context, env *agent.Env) error {
	const owned = `,"ownerReferences":[{"apiVersion":"kubevirt.io/v1","kind":"VirtualMachineInstance","name":"vm","uid":"vmi-1"}]`
	for _, r := range [][3]string{
		{"GET", "?watch=true"}, {"POST", "", `"name":"part-a"`}, {"POST", "", `"name":"part-b"` + owned},
		{"POST", "", `"generateName":"part-"` + owned}, {"GET", "/part-a"}, {"GET", "/part-b"},
	} {
		body := strings.NewReader(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{` + r[2] + `}}`)
		request, _ := http.NewRequestWithContext(ctx, r[0], "http://cluster/api/v1/namespaces/default/configmaps"+r[1], body)
		request.Header.Set("Content-Type", "application/json")
		if _, err := env.Transport().RoundTrip(request); err != nil {
			return err
		}
	}
	<-ctx.Done()
	return nil
}

func TestAFaultNamesItsObjectByPatternOrOwner(t *testing.T) {
	const process = "kube-ovn-controller: "
	result := func(point string) *run.Result {
		const text = "given: {fixtures: [ovn/vm-on-node-a]}\nschedule: [{point: %q, delay: 1s}]\nexpect: [{name: c, never: 1 == 2}]\nuntil: 5s\n"
		return runProgram(t, compileScenario(t, fmt.Sprintf(text, process+point)), createConfigMaps)
	}
	for pattern, exact := range map[string]string{
		"get ConfigMap default/part-* #2":                          "get ConfigMap default/part-b #1",
		"create ConfigMap default/part-* #3":                       "create ConfigMap default #1",
		"create ConfigMap * owned by VirtualMachineInstance vm #1": "create ConfigMap default/part-b #1",
		"get ConfigMap * owned by VirtualMachine default/v* #1":    "get ConfigMap default/part-b #1",
		"deliver ConfigMap * ADDED owned by VirtualMachine vm #1":  "deliver ConfigMap default/part-b ADDED #1",
	} {
		r := result(pattern)
		if got := r.ExactSchedule()[0].Point; r.Red() || got != process+exact || r.Trace.Hash != result(exact).Trace.Hash {
			t.Errorf("%s: want the run of a fault at %s, got one at %s: %s", pattern, exact, got, summary(r))
		}
	}
	for point, want := range map[string]string{
		"get ConfigMap default/part-* #3":                  `*the last match is #2, "*get ConfigMap default/part-b #1")`,
		"get ConfigMap * owned by VirtualMachine other #1": `*did you mean "*get ConfigMap default/part-*`,
		"deliver ConfigMap */part-b #1":                    `*did you mean "*deliver ConfigMap default/part-b ADDED #1"?)`,
	} {
		if got := checkResult(t, result(point), check.ScheduleApplies).Message; !wildcard.Match(want, got) {
			t.Errorf("%s: got %s, want %s", point, got, want)
		}
	}
}
