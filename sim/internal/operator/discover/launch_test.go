package discover

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestPodKnowsItsAddresses(t *testing.T) {
	variable := "image: operator, env: [{name: IPS, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}]"
	all := objects.ParseConcrete("operator.yaml", []byte(strings.Replace(operatorDeployment, "image: operator", variable, 1)))
	pod, _ := workloads.In(all)[0].Pod(all)
	if got := pod.Env["IPS"]; got != "127.0.0.1" {
		t.Errorf("want the pod's address, got %q", got)
	}
}

func TestCommandLineOfTheProgram(t *testing.T) {
	const (
		image   = "FROM golang\nRUN go build -o gears ./cmd\n"
		script  = "#!/usr/bin/env bash\nexec ./gears --leader-elect --db=\"$(lookup)\" \"$@\"\n"
		chooses = "package main\nimport \"os\"\nfunc main() { println(os.Args[0]) }\n"
	)
	for _, c := range []struct {
		name, container string
		files           map[string]string
		want, missing   string
	}{
		{"a script as the command", "command: [/bin/start], args: [-v]", map[string]string{"Dockerfile": image + "COPY hack/run.sh /bin/start\n", "hack/run.sh": script},
			"./gears --leader-elect=false -v", `hack/run.sh computes, because scripts do not run: the program starts without --db="$(lookup)"`},
		{"a script beside the Dockerfile as the first argument", "args: [/app/start.sh, -v]", map[string]string{"image/Dockerfile": "FROM base\nCOPY *.sh /app/\n", "image/start.sh": script},
			"./gears --leader-elect=false -v", "image/start.sh"},
		{"a script as the entry point", "args: [/gears, -v]", map[string]string{"Dockerfile": image + "COPY bin /bin\nENTRYPOINT [\"tini\", \"--\", \"/bin/enter\"]\n", "bin/enter": "#!/bin/sh\nexec \"$@\"\n"},
			"/gears -v", ""},
		{"a script in the manifest", `command: [sh, -ec, 'umask 077; exec /gears -n $POD_NAMESPACE']`, nil, "/gears -n default", ""},
		{"a script that chooses", "command: [bash, /start.sh, -v]", map[string]string{"Dockerfile": image, "start.sh": "#!/bin/sh\nif true; then exec a; fi\n"},
			" -v", "what start.sh passes to the program: expected an exec"},
		{"the name of the entry point", "args: [-v]", map[string]string{"Dockerfile": image + "ENTRYPOINT [\"/gears-operator\"]\n", "cmd/main.go": chooses}, "/gears-operator -v", ""},
		{"the name of the default command", "", map[string]string{"Dockerfile": image + "CMD [\"/gears-operator\"]\n", "cmd/main.go": chooses}, "/gears-operator", ""},
		{"a program that ignores its name", "args: [-v]", map[string]string{"Dockerfile": image + "ENTRYPOINT [\"/gears-operator\"]\n"}, " -v", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := map[string]string{
				"go.mod": "module gears.example/gears\n", "cmd/main.go": mainFile,
				"deploy/operator.yaml": strings.Replace(operatorDeployment, "image: operator", "image: operator, "+c.container, 1),
			}
			maps.Copy(files, c.files)
			o, err := Find(testfiles.New(t, files), Options{})
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(append([]string{o.Pod.Command}, o.Pod.Args...), " "); got != c.want {
				t.Errorf("want the command line %q, got %q", c.want, got)
			}
			if o.ElectionTurnedOff != strings.Contains(c.want, "--leader-elect") {
				t.Errorf("got ElectionTurnedOff %t for %q", o.ElectionTurnedOff, c.want)
			}
			if !slices.ContainsFunc(o.Missing, func(m string) bool { return strings.Contains(m, c.missing) }) {
				t.Errorf("want a message with %q, got %q", c.missing, o.Missing)
			}
		})
	}
}
