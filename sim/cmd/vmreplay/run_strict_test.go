package main

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestStrictJudgesTheProjectFileOnlyWithAllScenarios(t *testing.T) {
	r := newPlainRepository(t, "")
	t.Chdir(r.dir)
	expect(t, []string{"new", "scenario", "mine"}, exitOK)
	r.guard("other", hasPart)
	r.write("vmreplay.yaml", `apiVersion: vmreplay/v1alpha1
kind: Project
answers: [{env: REGOIN, value: north}]
systems: [{host: cloud.example, routes: [{get: /quota}]}]
`)
	expect(t, []string{"run", "--strict", "mine"}, exitOK)
	expect(t, []string{"run", "--strict"}, exitFailed,
		"vmreplay.yaml:3:11: warning: nothing used the answer with the variable REGOIN", `nothing used the route get: "/quota"`, "2 warnings")
	r.replace("vmreplay.yaml", "north}", "north, optional: true}")
	r.replace("vmreplay.yaml", "/quota}", "/quota, optional: true}")
	expect(t, []string{"run", "--strict"}, exitOK)
}

func TestStrictTakesTheFolderForAProjectWithoutScenarios(t *testing.T) {
	t.Chdir(testfiles.New(t, map[string]string{
		"vmreplay.yaml": "apiVersion: vmreplay/v1alpha1\nkind: Project\nexec: [{command: ls}]\n",
		"shop.yaml":     shopScenario,
		"other.yaml":    strings.Replace(shopScenario, "{name: shop}", "{name: other}", 1),
	}))
	expect(t, []string{"run", "--strict", "shop.yaml"}, exitOK)
	expect(t, []string{"run", "--strict", "shop.yaml", "other.yaml"}, exitFailed, `nothing used the stub of the command "ls"`)
}
