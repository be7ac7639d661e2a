package main

import (
	"strings"
	"testing"
)

// definitionOf returns a CRD whose field "size" has the given default.
func definitionOf(kind, size string) string {
	return strings.NewReplacer("KIND", kind, "PLURAL", strings.ToLower(kind)+"s", "SIZE", size).Replace(`apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: PLURAL.a.example}
spec:
  group: a.example
  scope: Cluster
  names: {kind: KIND, plural: PLURAL}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer, default: SIZE}}}}}]
`)
}

const ofOwnKinds = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: own}
controllers: [{name: controller, type: tree}]
timeline:
  - {at: 1s, apply: {apiVersion: a.example/v1, kind: Gear, metadata: {name: a}}}
  - {at: 1s, apply: {apiVersion: a.example/v1, kind: Axle, metadata: {name: a}}}
expect: [{name: as-defined, eventually: 'gear("a") != null && gear("a").size == 1 && axle("a") != null', within: 5s}]
`

// If nothing names CRDs, the cluster gets those in the source tree's usual folders.
func TestKindsOfTheTree(t *testing.T) {
	const run = "run own.yaml --tree maker --package ./ctl --binding binding_test.go.txt"
	files := map[string]string{
		"own.yaml":                         ofOwnKinds,
		"maker/config/crd/bases/gear.yaml": definitionOf("Gear", "1"),
		"maker/charts/a/crds/gear.yaml":    definitionOf("Gear", "2"), // an older copy
		"maker/charts/a/crds/axle.yaml":    definitionOf("Axle", "1"),
		"maker/deploy/template.yaml":       definitionOf("Wheel", "{{ .Values.size }}"),
		"other/gear.yaml":                  definitionOf("Gear", "1"),
		"none.yaml":                        strings.Replace(ofOwnKinds, "controllers:", "given: {crds: []}\ncontrollers:", 1),
		"named.yaml":                       strings.Replace(ofOwnKinds, "controllers:", "given: {crds: [other]}\ncontrollers:", 1),
	}
	inTrees(t, files)
	answers(t, run, exitOK, "1 as expected")
	answers(t, "gate --scenarios own.yaml --variants none"+strings.TrimPrefix(run, "run own.yaml"), exitOK, "own green")
	answers(t, run+" --crds other", exitBadInput, `unknown kind "Axle"`)
	answers(t, strings.Replace(run, "own", "named", 1), exitBadInput, `unknown kind "Axle"`)
	answers(t, strings.Replace(run, "own", "none", 1), exitBadInput, `unknown kind "Gear"`)
}

// With two releases of an API, the cluster gets the CRDs of the tree that runs.
func TestKindsOfTheChosenTree(t *testing.T) {
	both := func(size string) string { return definitionOf("Gear", size) + "---\n" + definitionOf("Axle", size) }
	inTrees(t, map[string]string{"own.yaml": ofOwnKinds, "maker/crds/all.yaml": both("2"), "copier/crds/all.yaml": both("1")})
	answers(t, "run own.yaml --trees trees.yaml --tree copier", exitOK, "1 as expected")
	answers(t, "run own.yaml --trees trees.yaml --tree maker", exitFailed, "red by as-defined")
}

// A tree that vmreplay.yaml names provides its CRDs too, even to commands that run nothing.
func TestKindsOfTheProjectsTree(t *testing.T) {
	inTrees(t, map[string]string{
		"own.yaml": ofOwnKinds, "maker/api/all.yaml": definitionOf("Gear", "1") + "---\n" + definitionOf("Axle", "1"),
		"vmreplay.yaml": "apiVersion: vmreplay/v1alpha1\nkind: Project\ntrees: [{name: maker, dir: maker, package: ./ctl, binding: binding_test.go.txt}]\n",
	})
	answers(t, "validate own.yaml", exitOK, "")
	answers(t, "run own.yaml", exitOK, "1 as expected")
}
