package discover

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A proposal may never have been implemented, so any other file is a better source of samples.
func TestProposalsRankLast(t *testing.T) {
	o := func(from string) objects.RepositoryObject { return objects.RepositoryObject{From: from} }
	for _, better := range []string{"config/samples/gear.yaml", "docs/gear.md:3", "deploy/gear.yaml", "test/gear.yaml"} {
		if proposal := "docs/proposals/gear.md:8"; new(locations.Contents).LocateObject(o(better)).Rank() >= new(locations.Contents).LocateObject(o(proposal)).Rank() {
			t.Errorf("want %s before %s", better, proposal)
		}
	}
}

// A Secret that a sample names is found in another file of the same folder.
func TestRelatedObjectsInTheFolder(t *testing.T) {
	secret := "{apiVersion: v1, kind: Secret, metadata: {name: oil}, stringData: {from: FILE}}"
	found := &locations.Contents{Objects: slices.Concat(
		objects.Parse("samples/secrets.yaml", []byte(strings.ReplaceAll(secret, "FILE", "beside"))),
		objects.Parse("samples/gear.yaml", []byte("{apiVersion: gears.example/v1, kind: Gear, metadata: {name: one}, spec: {oilSecret: oil}}")),
		objects.Parse("samples/other.yaml", []byte("{apiVersion: v1, kind: Secret, metadata: {name: water}}")),
		objects.Parse("docs/oil.yaml", []byte(strings.ReplaceAll(secret, "FILE", "elsewhere"))))}
	all := relatedObjects(found, found.Objects[1], nil)
	if text, _ := json.Marshal(all); len(all) != 1 || all[0].GetName() != "oil" || all[0].From != "samples/secrets.yaml" {
		t.Errorf("want the named Secret from the same folder, got %s", text)
	}
}

// All objects of the operator's other kinds that a sample's spec names are found in its folder.
func TestRelatedCustomResources(t *testing.T) {
	kinds := []objects.RepositoryObject{objects.Parse("", []byte(crdYAML("Flow", "gears.example")))[0], objects.Parse("", []byte(crdYAML("Step", "gears.example")))[0]}
	found := &locations.Contents{Objects: slices.Concat(
		objects.Parse("samples/flow.yaml", []byte("{apiVersion: gears.example/v1, kind: Flow, metadata: {name: all, labels: {of: c}}, spec: {steps: [a, b, other]}}")),
		objects.Parse("samples/flows.yaml", []byte("{apiVersion: gears.example/v1, kind: Flow, metadata: {name: other}}")),
		objects.Parse("samples/steps.yaml", []byte("{apiVersion: gears.example/v1, kind: Step, metadata: {name: a}}\n---\n{apiVersion: gears.example/v1, kind: Step, metadata: {name: b}}\n---\n{apiVersion: gears.example/v1, kind: Step, metadata: {name: c}}")))}
	var names []string
	for _, o := range relatedObjects(found, found.Objects[0], kinds) {
		names = append(names, o.GetKind()+" "+o.GetName())
	}
	if !slices.Equal(names, []string{"Step a", "Step b"}) {
		t.Errorf("want the two steps, got %v", names)
	}
}
