package kustomize

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const foldedCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: gears.example.com
spec:
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: |
          Example:
            size: 3

# a comment
        properties:
          spec:
            properties:
              mode:
                enum: [on, "1", 1.0]
              size:
                default: 3
            required:
            - size
          status:
            type: object
    served: true
`

func TestFoldedSchemasGiveKustomizesOwnResult(t *testing.T) {
	const schema = "/spec/versions/0/schema/openAPIV3Schema"
	patch := func(operation string) string {
		return "resources: [crd.yaml]\npatches: [{target: {kind: CustomResourceDefinition}, patch: '[{" + operation + "}]'}]"
	}
	for name, c := range map[string]struct {
		kustomization string
		folds         bool
	}{
		"labels":             {"resources: [crd.yaml]\nlabels: [{pairs: {a: b}}]", true},
		"a removed field":    {patch(`"op": "remove", "path": "` + schema + `/properties/spec/properties/size"`), true},
		"an added field":     {patch(`"op": "add", "path": "` + schema + `/properties/spec/required/0", "value": "mode"`), true},
		"a removed version":  {patch(`"op": "remove", "path": "/spec/versions/0"`), false},
		"a CRD that is data": {"configMapGenerator: [{name: crd, files: [crd.yaml]}]", false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := testfiles.New(t, map[string]string{"crd.yaml": foldedCRD, "kustomization.yaml": c.kustomization})
			text, err := runKustomize(filesys.MakeFsOnDisk(), dir)
			if err != nil {
				t.Fatal(err)
			}
			got, _, err := Build(dir, ".")
			if diff := cmp.Diff(objects.Parse(".", text), got); diff != "" || len(got) != 1 || err != nil {
				t.Errorf("error %v, objects (-plain +folded):\n%s", err, diff)
			}
			if _, folds := buildFolded(filesys.MakeFsOnDisk(), dir, "."); folds != c.folds {
				t.Errorf("the build with placeholders was used: %v, want %v", folds, c.folds)
			}
		})
	}
}
