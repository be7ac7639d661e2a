package discover

import (
	"slices"
	"testing"
)

// Of Deployments that all run one program, the operator's own is called as the project is.
func TestRuns(t *testing.T) {
	p := &programNames{project: []string{"gears"}}
	for _, order := range [][]string{{"gears-cert-controller", "gears"}, {"gears", "gears-cert-controller"}, {"gears-access-manager", "gears"}} {
		var all []Object
		for _, name := range order {
			args := map[string]string{"gears": "--workers=1", "gears-cert-controller": "certcontroller", "gears-access-manager": "access"}[name]
			all = append(all, ParseObjects("", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: `+name+`},
				spec: {template: {spec: {containers: [{name: `+name+`, image: "example/gears:v1", args: [`+args+`]}]}}}}`))...)
		}
		if best := bestWorkload(all, p); best == nil || best.deployment.Name != "gears" || best.score <= 0 {
			t.Errorf("of %v want gears, found %+v", order, best)
		}
	}
}

// Another program may be called by a part of this one's name, and more plainly.
func TestRunsByTheWholeName(t *testing.T) {
	p := &programNames{own: []string{"gears", "mill", "manager"}, project: []string{"gears"}}
	var all []Object
	for _, name := range []string{"gears-operator", "gears-mill-manager"} {
		all = append(all, ParseObjects("", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: `+name+`},
			spec: {template: {spec: {containers: [{name: `+name+`, image: "example/`+name+`:v1"}]}}}}`))...)
	}
	if best := bestWorkload(all, p); best == nil || best.deployment.Name != "gears-mill-manager" {
		t.Errorf("want gears-mill-manager, found %+v", best)
	}
}

// A program may choose by its name what it does. Some images only start what their arguments name.
func TestCommand(t *testing.T) {
	for container, want := range map[string][]string{
		`command: [tini, --, /bin/gears-brake, -v]`: {"/bin/gears-brake", "-v"},
		`args: [/bin/gears-brake, -v]`:              {"/bin/gears-brake", "-v"},
		`command: [tini, --], args: [/bin/all, -v]`: {"/bin/all", "-v"},
		`args: [/etc/gears.yaml, -v]`:               {"", "/etc/gears.yaml", "-v"},
		`image: gears`:                              {""},
	} {
		all := ParseObjects("", []byte("{apiVersion: apps/v1, kind: Deployment, metadata: {name: gears-brake-controller}, spec: {template: {spec: {containers: [{name: brake, "+container+"}]}}}}"))
		if pod := workloads(all)[0].pod(all); !slices.Equal(append([]string{pod.Command}, pod.Args...), want) {
			t.Errorf("%s: want %q, got %q and %q", container, want, pod.Command, pod.Args)
		}
	}
}

// An init container does not run: a flag that names a file of its is left out, and that is told.
func TestPrepared(t *testing.T) {
	all := ParseObjects("", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: gears}, spec: {template: {spec: {
		volumes: [{name: made, emptyDir: {}}, {name: own, emptyDir: {}}],
		initContainers: [{name: copy, volumeMounts: [{name: made, mountPath: /there}]}],
		containers: [{name: gears, volumeMounts: [{name: made, mountPath: /made}, {name: own, mountPath: /own}],
			args: [--list=/made/list.json, --other, /made/other.json, --out=/own/x, --made, -v]}]}}}}`))
	w := workloads(all)[0]
	if got, want := w.pod(all).Args, []string{"--out=/own/x", "--made", "-v"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := w.missingInitFiles(), []string{"what an init container makes: --list=/made/list.json, --other /made/other.json is left out"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
