package diagnose

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// findGears returns an operator whose repository has a Deployment and, in other folders, ConfigMaps.
func findGears(t *testing.T) *discover.Operator {
	t.Helper()
	files := map[string]string{
		"main.go":           "package main\n",
		"deploy/gears.yaml": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator, namespace: gears}, spec: {template: {spec: {containers: [{name: operator, image: operator}]}}}}",
	}
	for file, name := range map[string]string{"config/maps/speed.yaml": "speed", "config/maps/oil.yaml": "oil", "config/other/color.yaml": "color", "test/maps/noise.yaml": "noise"} {
		files[file] = "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + ", namespace: gears}}"
	}
	o, err := discover.Find(testfiles.New(t, files), discover.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// wantSupplied calls Supply and compares the descriptions of its additions.
func wantSupplied(t *testing.T, o *discover.Operator, s *discover.Sample, run *engine.Trace, want ...string) {
	t.Helper()
	var got []string
	for _, addition := range Supply(o, s, nil, run) {
		got = append(got, addition.String())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("after %+v (-want +got):\n%s", run, diff)
	}
}

// A ConfigMap that any process of the operator requests is installed once, with the rest of its
// folder.
func TestSupplySettings(t *testing.T) {
	o := findGears(t)
	o.Companions = []discover.Companion{{Name: "hooks"}}
	get := func(process, name string) *engine.Trace {
		return request(process, "get", "ConfigMap", "gears/"+name, "404 NotFound")
	}
	wantSupplied(t, o, gear(""), get("kubelet", "speed"))
	wantSupplied(t, o, gear(""), get("hooks", "noise"))
	wantSupplied(t, o, gear(""), get("hooks", "speed"), "ConfigMap gears/speed and the other settings in config/maps (2 in total)")
	wantSupplied(t, o, gear(""), get("hooks", "speed"))
	if len(o.Installed) != 2 {
		t.Errorf("want both ConfigMaps of the folder, got %v", o.Installed)
	}
}

// The operator's own Deployment, ReplicaSet and Pod are installed only if it looks for one of them.
func TestSupplyOwnObjects(t *testing.T) {
	for _, run := range []*engine.Trace{
		nil, request(discover.ProgramName, "get", "Pod", "gears/other", "404"), request(discover.ProgramName, "get", "Secret", "gears/pod", "404"),
		request(discover.ProgramName, "watch", "Pod", "gears", "200"), {Notes: []engine.Note{{Text: `configmaps "pod" not found, Pod "pods" not found`}}},
	} {
		wantSupplied(t, findGears(t), gear(""), run)
	}
	for _, run := range []*engine.Trace{
		request(discover.ProgramName, "get", "Pod", "gears/pod", "404 Not Found"), request(discover.ProgramName, "list", "Deployment", "gears", "200"),
		{Notes: []engine.Note{{Text: `no image: get pod: Pod "pod" not found`}}}, // a read from the cache sends no request
	} {
		o := findGears(t)
		wantSupplied(t, o, gear(""), run, "the operator's own Deployment gears/operator", "the operator's own ReplicaSet gears/operator-1", "the operator's own Pod gears/pod")
		if wantSupplied(t, o, gear(""), run); len(o.Installed) != 3 {
			t.Errorf("want three installed objects, got %v", o.Installed)
		}
	}
}

// A Secret that the operator did not find is synthesized once. So are the Secrets that other fields
// with the same field name refer to.
func TestSupplyReferences(t *testing.T) {
	s := gear("spec: {keySecretName: key, latch: {name: lock}, title: key, other: {keySecretName: spare}, last: {name: end}}")
	run := request(discover.ProgramName, "get", "Secret", "default/lock", "404")
	run.Notes = []engine.Note{{Text: `one: Secret "key" not found`}}
	wantSupplied(t, &discover.Operator{}, s, run) // the operator has not requested any Gear
	run.Steps = append(run.Steps, request(discover.ProgramName, "list", "Gear", "", "200").Steps...)
	wantSupplied(t, &discover.Operator{}, s, run,
		"Secret default/key, which the Gear refers to", "Secret default/lock, which the Gear refers to", "Secret default/spare, which the Gear refers to")
	wantSupplied(t, &discover.Operator{}, s, run)
}

// A sample and its related objects move only if the operator does not watch their namespace.
func TestSupplyMovesTheSample(t *testing.T) {
	for _, c := range []struct {
		watched []string
		want    string
	}{{[]string{"gears"}, "gears"}, {[]string{"gears", "default"}, "default"}, {[]string{""}, "default"}, {nil, "default"}} {
		s, run := gear(""), &engine.Trace{}
		s.Related = objects.Parse("", []byte("{apiVersion: v1, kind: Secret, metadata: {name: key}}"))
		for _, namespace := range c.watched {
			run.Steps = append(run.Steps, request(discover.ProgramName, "watch", "Gear", namespace, "200").Steps...)
		}
		added := Supply(&discover.Operator{}, s, nil, run)
		moved := slices.Equal(added, []Addition{{Reason: WatchedNamespace, Object: s.Ref()}})
		if s.NamespaceOrDefault() != c.want || s.Related[0].NamespaceOrDefault() != c.want || moved != (c.want != "default") {
			t.Errorf("watching %q: want both objects in %s, got %v and the additions %v", c.watched, c.want, s, added)
		}
	}
}
