package discover

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// Of several Deployments with the same image, the one named after the project is the operator.
func TestBestWorkload(t *testing.T) {
	p := workloads.NamesOf("gears", "cmd")
	for _, order := range [][]string{{"gears-cert-controller", "gears"}, {"gears", "gears-cert-controller"}, {"gears-access-manager", "gears"}} {
		var all []objects.RepositoryObject
		for _, name := range order {
			args := map[string]string{"gears": "--workers=1", "gears-cert-controller": "certcontroller", "gears-access-manager": "access"}[name]
			all = append(all, objects.Parse("", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: `+name+`},
				spec: {template: {spec: {containers: [{name: `+name+`, image: "example/gears:v1", args: [`+args+`]}]}}}}`))...)
		}
		if best := workloads.Best(all, p); best == nil || best.Deployment.Name != "gears" || best.Score <= 0 {
			t.Errorf("of %v want gears, got %+v", order, best)
		}
	}
}

// A workload that has all words of the program's name beats one with a simpler name.
func TestBestWorkloadByFullName(t *testing.T) {
	p := workloads.NamesOf("gears", "cmd/gears-mill-manager")
	var all []objects.RepositoryObject
	for _, name := range []string{"gears-operator", "gears-mill-manager"} {
		all = append(all, objects.Parse("", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: `+name+`},
			spec: {template: {spec: {containers: [{name: `+name+`, image: "example/`+name+`:v1"}]}}}}`))...)
	}
	if best := workloads.Best(all, p); best == nil || best.Deployment.Name != "gears-mill-manager" {
		t.Errorf("want gears-mill-manager, got %+v", best)
	}
}

// The container's command is kept, because some programs behave differently depending on argv[0].
// Init processes and entry points that only execute their arguments are skipped.
func TestCommand(t *testing.T) {
	for container, want := range map[string][]string{
		`command: [tini, --, /bin/gears-brake, -v]`: {"/bin/gears-brake", "-v"},
		`args: [/bin/gears-brake, -v]`:              {"/bin/gears-brake", "-v"},
		`command: [tini, --], args: [/bin/all, -v]`: {"/bin/all", "-v"},
		`args: [/etc/gears.yaml, -v]`:               {"", "/etc/gears.yaml", "-v"},
		`image: gears`:                              {""},
	} {
		all := objects.Parse("", []byte("{apiVersion: apps/v1, kind: Deployment, metadata: {name: gears-brake-controller}, spec: {template: {spec: {containers: [{name: brake, "+container+"}]}}}}"))
		if pod, _ := workloads.In(all)[0].Pod(all); !slices.Equal(append([]string{pod.Command}, pod.Args...), want) {
			t.Errorf("%s: want %q, got %q and %q", container, want, pod.Command, pod.Args)
		}
	}
}

// Init containers do not run, so a flag that names one of their files is dropped and reported.
func TestInitContainerFiles(t *testing.T) {
	all := objects.Parse("", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: gears}, spec: {template: {spec: {
		volumes: [{name: made, emptyDir: {}}, {name: own, emptyDir: {}}],
		initContainers: [{name: copy, volumeMounts: [{name: made, mountPath: /there}]}],
		containers: [{name: gears, volumeMounts: [{name: made, mountPath: /made}, {name: own, mountPath: /own}],
			args: [--list=/made/list.json, --other, /made/other.json, --out=/own/x, --made, -v]}]}}}}`))
	w := workloads.In(all)[0]
	pod, _ := w.Pod(all)
	if got, want := pod.Args, []string{"--out=/own/x", "--made", "-v"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := missingInitFiles(w.InitFiles()), []string{"files from an init container, because init containers do not run: the operator starts without --list=/made/list.json, --other /made/other.json"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
