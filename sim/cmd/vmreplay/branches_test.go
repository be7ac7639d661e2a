package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// twoTries retries a failed write once. Both requests look alike, so only branch coverage reveals
// that the second one handles an error.
const twoTries = `package ctl

import (
	"fmt"
	"net/http"
	"strings"
	"time"
)

func Run(client *http.Client) error {
	const maps = "http://cluster/api/v1/namespaces/default/configmaps"
	for i := range 10 { // other work, as every controller has
		_, _ = client.Get(fmt.Sprint(maps, "/other-", i))
	}
	made := func() bool {
		for range 8 { // outlast an outage or throttling
			if resp, err := client.Post(maps, "application/json", strings.NewReader(` + "`" + `{"metadata":{"name":"first"}}` + "`" + `)); err == nil && resp.StatusCode != 429 {
				return resp.StatusCode == http.StatusCreated
			}
			time.Sleep(time.Second)
		}
		return false
	}
	if !made() {
		made()
	}
	return nil
}
`

const isMade = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: made}
controllers: [{name: controller, type: tree}]
until: 10s
expect: [{name: is-made, eventually: 'configmap("default/first") != null', within: 5s}]
`

// firstFinding searches a source tree with the given code, until the first finding.
func firstFinding(t *testing.T, code string) *finding.Report {
	t.Helper()
	inTrees(t, map[string]string{"maker/ctl/ctl.go": code, "made.yaml": isMade})
	_, out, said := call(t, strings.Fields("explore made.yaml --tree maker --package ./ctl --binding binding_test.go.txt --budget 200 --first --jobs 1 --format json")...)
	var reports []finding.Report
	if err := json.Unmarshal([]byte(out), &reports); err != nil || len(reports[0].Findings) != 1 {
		t.Fatalf("want one finding: %v\n%s%s", err, out, said)
	}
	return &reports[0]
}

// If a fault leads into a new branch, the search soon adds a second fault there, and does so
// deterministically.
func TestBranchesLeadTheSearch(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: two searches for a pair of faults")
	}
	var found [2]string
	for i := range found {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			r := firstFinding(t, twoTries)
			c, f := r.Schedules, r.Findings[0]
			if found[i] = fmt.Sprint(f.First, f.Narrative); c.Pairs == 0 || c.Pairs > 10 || c.PCT+c.Random > 0 || len(f.Schedule) != 2 {
				t.Errorf("want two failed writes among the first pairs, got %s after %+v", found[i], c)
			}
		})
	}
	if t.Log(found[0]); found[0] != found[1] {
		t.Errorf("two searches differ:\n%s\n%s", found[0], found[1])
	}
}
