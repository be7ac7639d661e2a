package discover

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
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
		if got := rankPrograms(&locations.Contents{Code: gocode.ImportGraph{Mains: c.mains}, Charts: []string{c.chart}})[0].Dir; got != c.want {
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
	found, err := locations.Scan(dir)
	if err != nil || rankPrograms(found)[0].Dir != "." {
		t.Errorf("want the program in the root, got %v and %+v", err, rankPrograms(found))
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

// A program gets the variables that its Dockerfile links, as far as no command computes them.
func TestLinkerFlagsOfADockerfile(t *testing.T) {
	const build = "RUN go build -ldflags '-X a/b.Other=1' ./other && \\\n go build -ldflags=\"-s -X 'a/b.Version=${V}' -X main.edition=$E -X a/b.Date=$(date)\" ./cmd\n"
	for _, c := range []struct{ dockerfile, makefile, want string }{
		{"ARG OS V=dev E=\"free\"\n" + build, "", "-X=a/b.Version=dev -X=gears.example/cmd.edition=free"},
		{"ARG V=\"a b\"\nFROM golang\nARG V\n" + build, "", "'-X=a/b.Version=a b'"},
		{"ENV V=${W:-1}\n" + build, "", "-X=a/b.Version=1"},
		{"ARG V\n" + build, "", ""},
		{"ARG V=dev\n" + build, "N ?= 2\nTAG = v$(N)\nimage:\n\tdocker build -f x/Dockerfile --build-arg V=3 .\n\tdocker build \\\n --build-arg V=${TAG} .\n", "-X=a/b.Version=v2"},
		{"ARG V=dev\n" + build, "TAG = $(shell git describe)\nimage:\n\tdocker build --build-arg V=$(TAG) .\n", "-X=a/b.Version=dev"},
		{"ARG F\nRUN go build -ldflags \"$F\" ./cmd\n", "F = -X a/b.C=$(shell date)\nF += -X 'a/b.D=1'\nimage:\n\tdocker build --build-arg F=\"$(F)\" .\n", "-X=a/b.D=1"},
	} {
		o, err := Find(testfiles.New(t, map[string]string{"go.mod": "module gears.example\n", "cmd/main.go": mainFile, "Dockerfile": c.dockerfile, "Makefile": c.makefile}), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimPrefix(strings.Join(o.BuildFlags("cmd"), " "), "-ldflags=-s -w "); got != c.want {
			t.Errorf("%s%s: want %q, got %q", c.dockerfile, c.makefile, c.want, got)
		}
	}
}
