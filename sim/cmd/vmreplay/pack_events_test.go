package main

import (
	"regexp"
	"strings"
	"testing"
)

const eventsHead = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: events}
until: 30s
`

const plainOperator = "controllers: [{name: operator, type: tree}]\n"

func TestRestartWithOtherArguments(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	r.write("events.yaml", eventsHead+`controllers: [{name: operator, type: tree, args: [--zone=a], env: {REGION: east}}]
timeline:
  - {at: 1s, restart: {process: operator, args: [--zone=b]}}
  - {at: 2s, restart: operator}
  - {at: 3s, restart: {process: operator, env: {REGION: west}}}
  - {at: 4s, restart: {process: operator, args: [--zone=c], env: {}}}
expect: [{name: created, eventually: 'port("vm.default") != null', within: 1s, lasting: true}]
`)
	expect(t, []string{"run", "events.yaml", "--repeat", "2"}, exitOK)
	out := expect(t, []string{"show", "events.yaml"}, exitOK)
	const want = "zone east/a, zone east/b, zone east/b, zone west/b, zone /c"
	if got := strings.Join(regexp.MustCompile(`zone \w*/\w`).FindAllString(out, -1), ", "); got != want {
		t.Errorf("want starts in %s, got %s\n%s", want, got, out)
	}

	r.write("events.yaml", eventsHead+plainOperator+"given: {fakes: cluster}\ntimeline: [{at: 1s, restart: {process: kube-scheduler, args: [-v]}}]\n")
	expect(t, []string{"run", "events.yaml"}, exitBadInput, "events.yaml:7:", "a source tree (operator), found kube-scheduler")
}

func TestOutageOfTheDatabaseOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	const checks = `
expect:
  - {name: created, eventually: 'port("vm.default") != null', within: 15s, lasting: true}
`
	for outage, clientError := range map[string]string{
		"timeline: [{at: 0s, systemOutage: {system: ovsdb, for: 5s}}]":                         "connection refused",
		"schedule: [{point: 'operator: call ovsdb vm.default transact #1', systemOutage: 5s}]": "closed network connection",
	} {
		r.write("events.yaml", eventsHead+plainOperator+outage+checks)
		expect(t, []string{"run", "events.yaml", "--repeat", "2"}, exitOK)
		expect(t, []string{"show", "events.yaml"}, exitOK, "disconnect", clientError)
	}
}

func TestGivenRowsOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	const rows = eventsHead + plainOperator + `given:
  objects:
    - {apiVersion: ovn.vmreplay/v1, kind: SBChassis, metadata: {name: old}, hostname: gone, encaps: [tunnel]}
`
	r.write("events.yaml", rows+"    - {apiVersion: ovn.vmreplay/v1, kind: SBEncap, metadata: {name: tunnel}, chassisName: old}\n")
	expect(t, []string{"run", "events.yaml", "--repeat", "2"}, exitOK)
	expect(t, []string{"show", "events.yaml"}, exitOK, "found the chassis of gone")

	r.write("events.yaml", rows)
	expect(t, []string{"run", "events.yaml"}, exitBadInput, "events.yaml:8:", `the kind SBEncap under given (there is none), found "tunnel"`)
}
