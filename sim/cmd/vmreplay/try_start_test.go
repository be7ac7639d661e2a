package main

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// newScriptedRepository returns the fixture as a program that chooses its role by its name. Its pod has an optional
// Secret, which is requested before main runs.
func newScriptedRepository(t *testing.T) *repository {
	r := newPlainRepository(t, "")
	r.write("cmd/name.go", `package main

import (
	"log"
	"os"
	"path/filepath"
)

func checkName() {
	if name := filepath.Base(os.Args[0]); name != "widget-operator" {
		log.Fatal(name, " is an unknown command")
	}
}
`)
	r.replace("cmd/main.go", "func main() {", "func main() {\n\tcheckName()")
	r.replace(managerFile, "volumes: [", "volumes: [{name: own, secret: {secretName: own, optional: true}}, ")
	r.replace(managerFile, "volumeMounts: [", "volumeMounts: [{name: own, mountPath: /own}, ")
	return r
}

func TestTryReportsAnExitWithARequestPending(t *testing.T) {
	newScriptedRepository(t).try("--budget 1", exitBadInput, "the operator does not start: operator ended by itself", "operator is an unknown command")
}

func TestTryNamesTheProgramAsItsImageDoes(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestCommandLineOfTheProgram covers the rule without a run")
	}
	r := newScriptedRepository(t)
	r.write("Dockerfile", "FROM golang\nRUN go build -o /widget-operator ./cmd\nENTRYPOINT [\"/widget-operator\"]\n")
	r.try("--budget 1", exitOK, "ran        widget-created:")
}

// withStartScript makes the image start the program through a script, which adds the mistake "stale".
func (r *repository) withStartScript() *repository {
	r.write("Dockerfile", "FROM golang\nRUN go build -o /widget-operator ./cmd\nCOPY start.sh /\nENTRYPOINT [\"/start.sh\"]\n")
	r.write("start.sh", "#!/bin/sh\nexec /widget-operator \"$@\" -mistake=${MISTAKE:-stale}\n")
	return r
}

// The operator starts only under the name that the script gives it, and needs an answer from a shop.
func TestTryReadsAStartScriptAndAssumesEmptyAnswers(t *testing.T) {
	r := newScriptedRepository(t).withStartScript()
	r.sample("{size: 1, shop: 'http://shop.example/parts'}")
	const assumed = "assumed    an empty answer to get: /parts from shop.example, with which the Widget gets further"
	out := r.try(onlyCreation, exitOK, "-mistake= -mistake=stale", "ran        widget-created:")
	if strings.Count(out, assumed) != 1 || strings.Contains(out, "missing    ") {
		t.Errorf("want %q once, got\n%s", assumed, out)
	}
}

func TestTryFollowsAStartScript(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestTryReadsAStartScriptAndAssumesEmptyAnswers covers the script without a search")
	}
	out := newScriptedRepository(t).withStartScript().try("--budget 10", exitFailed, "-mistake= -mistake=stale", "one ConfigMap too many")
	shell(t, lineAfter(t, out, replayLabel)+" --repeat 2", exitFailed)
}
