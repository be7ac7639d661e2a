package discover

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// A program ranks higher if it has a chart in its folder, or has a typical name and imports
// reconcilers. The shorter name wins a tie.
func TestRankPrograms(t *testing.T) {
	manager := []string{"", "sigs.k8s.io/controller-runtime"}
	for _, c := range []struct {
		mains map[string][]string
		chart string
		want  string
	}{
		{map[string][]string{"driver": manager, "gears": {"", "gears.example/operator"}}, "gears/charts", "gears"},
		{map[string][]string{"driver": manager, "gears": {"", "gears.example/operator"}}, "charts", "driver"},
		{map[string][]string{"big-gears": manager, "gears": manager}, "charts", "gears"},
		{map[string][]string{"cmd/brake": {"", "lib.example/leaderelection", "lib.example/controller"}, "cmd/controller": {"", "gears.example/reconciler/gear"}}, "charts", "cmd/controller"},
		{map[string][]string{"cmd/gear-brake": {"", "lib.example/leaderelection"}, "cmd/gear-controller": {"", "lib.example/leaderelection"}}, "charts", "cmd/gear-controller"},
	} {
		if got := (&repository{code: goCode{mains: c.mains}, charts: []string{c.chart}}).rankPrograms()[0].Dir; got != c.want {
			t.Errorf("of %v with a chart in %s: want %s, got %s", c.mains, c.chart, c.want, got)
		}
	}
}

// A main package counts as creating a manager if a package that it imports does so.
func TestManagerInImportedPackage(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod":              "module gears.example",
		"main.go":             "package main\n\nimport \"gears.example/cmd/all\"\n",
		"cmd/all/all.go":      "package all\n\nimport \"gears.example/internal/one\"\n",
		"cmd/ring/main.go":    "package main\n\nimport ctrl \"sigs.k8s.io/controller-runtime\"\n",
		"cmd/ring/Makefile":   "\tgo build ./cmd/ring\n\tgo build main.go\n",
		"internal/one/one.go": "package one\n\nvar mgr, err = ctrl.NewManager(config, options)\n",
	})
	found, err := scanRepository(dir)
	if err != nil || found.rankPrograms()[0].Dir != "." {
		t.Errorf("want the program in the root, got %v and %+v", err, found.rankPrograms())
	}
}

// If several programs could be the operator, the container's command decides.
func TestCommandSelectsTheProgram(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"cmd/operator/main.go": "package main\nfunc main() {}\n", "cmd/gears-master/main.go": "package main\nfunc main() {}\n",
		"deploy.yaml": `{apiVersion: apps/v1, kind: Deployment, metadata: {name: gears-operator}, spec: {template: {spec: {containers: [{name: master, image: gears, command: [/bin/gears-master]}]}}}}`,
	})
	for _, tt := range []struct{ main, want string }{{"", "cmd/gears-master"}, {"cmd/operator", "cmd/operator"}} {
		if o, err := Find(dir, Options{Main: tt.main}); err != nil || o.Programs[0].Dir != tt.want {
			t.Errorf("--main=%s: want %s, got %+v, %v", tt.main, tt.want, o, err)
		}
	}
}
