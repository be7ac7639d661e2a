package packs_test

import (
	"crypto/ecdsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/deckhousecheckout"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// openDeckhouseCRD stands in for a CRD that only a checkout has. Its schema allows every field.
const openDeckhouseCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[2]s.%[3]s}
spec:
  group: %[3]s
  scope: %[5]s
  names: {kind: %[1]s, plural: %[2]s}
  versions: [{name: %[4]s, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`

var ownStorageProfileCRD = fmt.Sprintf(openDeckhouseCRD, "StorageProfile", "storageprofiles", "storage.virtualization.deckhouse.io", "v1alpha1", "Cluster")

// These scenarios run only in a checkout, so no other test would notice a keyword or an expression that does not load.
func TestScenariosOfADeckhouseCheckoutLoad(t *testing.T) {
	for _, known := range deckhousecheckout.Profiles() {
		checkDeckhouseScenariosLoad(t, known)
	}
}

func checkDeckhouseScenariosLoad(t *testing.T, known *operator.Profile) {
	t.Helper()
	files := fstest.MapFS{"crds/cluster.yaml": {Data: []byte(known.Cluster(""))}, "crds/storageprofiles.yaml": {Data: []byte(ownStorageProfileCRD)}}
	for _, kind := range []string{"VirtualDisk", "VirtualMachineOperation"} {
		plural := strings.ToLower(kind) + "s"
		files["crds/"+plural+".yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, openDeckhouseCRD, kind, plural, "virtualization.deckhouse.io", "v1alpha2", "Namespaced")}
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

const deckhouseModule = "images/virtualization-artifact/"

// discoverDeckhouse runs discovery on a minimal checkout with further files. env holds the variables of its Deployment.
func discoverDeckhouse(t *testing.T, env string, files map[string]string) *discover.Operator {
	t.Helper()
	files[deckhouseModule+"go.mod"] = "module operator.example\n"
	files[deckhouseModule+"cmd/virtualization-controller/main.go"] = "package main\n\nfunc main() {}\n"
	files[deckhouseModule+"pkg/controller/vm/vm_controller.go"] = "package vm\n"
	files["crds/machines.yaml"] = fmt.Sprintf(openDeckhouseCRD, "VirtualMachine", "virtualmachines", "virtualization.deckhouse.io", "v1alpha2", "Namespaced")
	files["deploy/controller.yaml"] = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: virtualization-controller}\n" +
		"spec: {template: {spec: {containers: [{name: virtualization-controller, image: virtualization-controller, env: [" + env + "]}]}}}\n"
	o, err := discover.Find(testfiles.New(t, files), discover.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestStorageOfADeckhouseCheckoutFollowsItsSource(t *testing.T) {
	const cdi = "cdi.kubevirt.io"
	const own = "storage.virtualization.deckhouse.io"
	for _, test := range []struct {
		group, absent, watched string
		files                  map[string]string
	}{
		{cdi, own, "datavolumes." + cdi, map[string]string{}},
		{own, cdi, "volumesnapshotclasses.snapshot.storage.k8s.io", map[string]string{
			deckhouseModule + "pkg/apis/storage/v1alpha1/register.go": "package v1alpha1\n",
			"crds/embedded/storageprofiles.yaml":                      ownStorageProfileCRD,
		}},
	} {
		t.Run(test.group, func(t *testing.T) {
			o := discoverDeckhouse(t, "", test.files)
			var cluster string
			for _, object := range slices.Concat(o.CRDs, o.Installed) {
				cluster += object.GroupVersionKind().Group + " " + object.GetName() + "\n"
			}
			for _, want := range []string{test.watched, "storageprofiles." + test.group, test.group + " shared"} {
				if !strings.Contains(cluster, want) || strings.Contains(cluster, test.absent) {
					t.Errorf("want a cluster with %s and without %s, got:\n%s", want, test.absent, cluster)
				}
			}
			for _, sc := range o.Profile.Scenarios() {
				if text := string(sc.Text); !strings.Contains(text, test.group) || strings.Contains(text, test.absent) {
					t.Errorf("%s: want only the StorageProfile of %s", sc.Name, test.group)
				}
			}
		})
	}
}

func TestDeckhouseGetsATokenKeyIfItsInstallationDeclaresOne(t *testing.T) {
	const name = "DVCR_TOKEN_PRIVATE_KEY"
	if value, has := discoverDeckhouse(t, "", map[string]string{}).Pod.Env[name]; has {
		t.Errorf("an installation without the variable got %q", value)
	}
	value := discoverDeckhouse(t, "{name: "+name+", value: unset}", map[string]string{}).Pod.Env[name]
	block, _ := pem.Decode([]byte(value))
	if block == nil {
		t.Fatalf("want a PEM block, got %q", value)
	}
	key, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if _, isECDSA := key.(*ecdsa.PrivateKey); !isECDSA {
		t.Errorf("want an ECDSA key, got %T: %v", key, err)
	}
	if again := deckhousecheckout.Profiles()[0].Variables[name]; again != value {
		t.Error("a second key differs from the first, so runs would not repeat")
	}
}
