package packs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/packs/internal/deckhousecheckout"
)

// openDeckhouseCRD stands in for a CRD that only a checkout has. Its schema allows every field.
const openDeckhouseCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[2]s.virtualization.deckhouse.io}
spec:
  group: virtualization.deckhouse.io
  scope: Namespaced
  names: {kind: %[1]s, plural: %[2]s}
  versions: [{name: v1alpha2, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`

// These scenarios run only in a checkout, so no other test would notice a keyword or an expression that does not load.
func TestScenariosOfADeckhouseCheckoutLoad(t *testing.T) {
	known := deckhousecheckout.Profile()
	files := fstest.MapFS{"crds/cluster.yaml": {Data: []byte(known.Cluster)}}
	for _, kind := range []string{"VirtualDisk", "VirtualMachineOperation"} {
		plural := strings.ToLower(kind) + "s"
		files["crds/"+plural+".yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, openDeckhouseCRD, kind, plural)}
	}
	for _, sc := range known.Scenarios() {
		if _, err := os.Stat(filepath.Join("internal/deckhousecheckout/scenarios", sc.Name+".yaml")); err == nil {
			files["scenarios/"+sc.Name+".yaml"] = &fstest.MapFile{Data: sc.Text}
		}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	all, err := packs.Simulator().Load(filepath.Join(dir, "scenarios"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, sc := range all {
		if slices.Contains(sc.Metadata.Labels, "fixes") {
			got = append(got, sc.Metadata.Name)
		}
	}
	want := []string{"condition-names", "guest-crashes-during-evacuation", "label-added", "metadata-edited", "migration-fails", "secure-boot"}
	if !slices.Equal(got, want) {
		t.Errorf("the label fixes selects %v, want %v", got, want)
	}
}
