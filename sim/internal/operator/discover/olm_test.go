package discover

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const gearServiceVersion = `apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  name: gears.vVERSION
  namespace: placeholder
  annotations:
    certified: false
    operatorframework.io/suggested-namespace: mill
    alm-examples: '[{"apiVersion": "gears.example/v1", "kind": "Gear", "metadata": {"name": "bundled"}}, {"apiVersion": "gears.example/v1", "kind": "Axle", "metadata": {"name": "bundled"}}]'
spec:
  version: VERSION
  install:
    spec:
      permissions: [{serviceAccountName: gears, rules: [{apiGroups: [""], resources: [configmaps], verbs: [get]}]}]
      clusterPermissions: [{serviceAccountName: gears, rules: [{apiGroups: [gears.example], resources: ["*"], verbs: ["*"]}]}]
      deployments:
      - name: gears-operator
        spec:
          selector: {matchLabels: {app: gears}}
          template:
            metadata: {labels: {app: gears}}
            spec:
              serviceAccountName: gears
              containers:
              - name: operator
                image: gears
                args: [--release=VERSION]
                env:
                - {name: WATCHED, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['olm.targetNamespaces']"}}}
                - {name: OWN, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['olm.operatorNamespace']"}}}
                - {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
  webhookdefinitions:
  - {type: ConversionWebhook, generateName: convert.gears.example, deploymentName: gears-operator, conversionCRDs: [gears.gears.example], webhookPath: /convert, admissionReviewVersions: [v1]}
  - type: ValidatingAdmissionWebhook
    generateName: check.gears.example
    deploymentName: gears-operator
    targetPort: 9443
    webhookPath: /check
    sideEffects: None
    admissionReviewVersions: [v1]
    rules: [{apiGroups: [gears.example], apiVersions: [v1], operations: [CREATE], resources: [gears]}]
`

func bundleFiles() map[string]string {
	return map[string]string{
		"cmd/operator/main.go":              mainFile,
		"config/crd/crds.yaml":              crdYAML("Gear", "gears.example") + "---" + crdYAML("Axle", "gears.example"),
		"docs/axle.yaml":                    "{apiVersion: gears.example/v1, kind: Axle, metadata: {name: documented}}",
		"olm/0.9.0/manifests/csv.yaml":      strings.ReplaceAll(gearServiceVersion, "VERSION", "0.9.0"),
		"olm/0.10.0/manifests/csv.yaml":     strings.ReplaceAll(gearServiceVersion, "VERSION", "0.10.0"),
		"olm/0.10.0/manifests/setting.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}",
	}
}

// The newest bundle installs an operator that has no other installation, and gives samples to kinds that have none.
func TestBundle(t *testing.T) {
	o, err := Find(testfiles.New(t, bundleFiles()), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if o.Source != "olm/0.10.0/manifests/csv.yaml" || o.Pod.Namespace != "mill" || o.Pod.Services["gears-operator-service.mill.svc:443"] != "9443" {
		t.Errorf("got %+v from %s", o.Pod, o.Source)
	}
	if watched, set := o.Pod.Env["WATCHED"]; !set || watched != "" || o.Pod.Env["OWN"] != "mill" || o.Pod.Env["APP"] != "gears" {
		t.Errorf("got the variables %v", o.Pod.Env)
	}
	want := []string{
		"ClusterRole /gears-1", "ClusterRole /gears-2", "ClusterRoleBinding /gears-1", "ClusterRoleBinding /gears-2", "ConfigMap mill/settings", "Role mill/gears-1",
		"Role mill/gears-condition", "RoleBinding mill/gears-1", "RoleBinding mill/gears-condition",
		"Service mill/gears-operator-service", "ServiceAccount mill/gears", "ValidatingWebhookConfiguration /check.gears.example",
	}
	if got := installedNames(o); !slices.Equal(got, want) || len(o.Missing)+len(o.RBACProblems(o.Pod)) > 0 {
		t.Errorf("got %q, want %q; problems: %q, %q", got, want, o.Missing, o.RBACProblems(o.Pod))
	}
	var samples []string
	for _, s := range o.Samples {
		samples = append(samples, s.GetKind()+" "+s.GetName())
	}
	if slices.Sort(samples); !slices.Equal(samples, []string{"Axle documented", "Gear bundled"}) {
		t.Errorf("got the samples %q", samples)
	}
}

// Beside another installation, a bundle is an alternative, which its file or folder selects.
func TestBundleAsAlternative(t *testing.T) {
	files := bundleFiles()
	files["deploy/operator.yaml"] = operatorDeployment
	dir := testfiles.New(t, files)
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if others := o.OtherInstallations(); o.Source != "deploy/operator.yaml" || len(others) != 1 || others[0].Source != "olm/0.10.0/manifests/csv.yaml" {
		t.Errorf("got %s with the alternatives %v", o.Source, others)
	}
	for _, path := range []string{"olm/0.9.0", "olm/0.9.0/manifests/", "olm/0.9.0/manifests/csv.yaml"} {
		if o, err := Find(dir, Options{Installation: path}); err != nil || !slices.Equal(o.Pod.Args, []string{"--release=0.9.0"}) {
			t.Errorf("%s: got %+v, %v", path, o, err)
		}
	}
}

func TestBundleInstallModes(t *testing.T) {
	for mode, want := range map[string]struct{ watched, role string }{
		"AllNamespaces": {"", "ClusterRole /gears-2"}, "OwnNamespace": {"mill", "Role mill/gears-1"},
		"SingleNamespace": {"default", "Role default/gears-1"}, "MultiNamespace": {"default,watched", "RoleBinding watched/gears-1"},
		"Unknown": {"", "ClusterRole /gears-2"},
	} {
		files := bundleFiles()
		files["olm/0.10.0/manifests/csv.yaml"] += "  installModes: [{type: AllNamespaces, supported: false}, {type: " + mode + ", supported: true}]\n"
		o, err := Find(testfiles.New(t, files), Options{})
		if err != nil {
			t.Fatal(err)
		}
		names, isForAll := installedNames(o), want.watched == ""
		if o.Pod.Env["WATCHED"] != want.watched || !slices.Contains(names, want.role) || slices.Contains(names, "ClusterRole /gears-2") != isForAll {
			t.Errorf("%s: watches %q with %q", mode, o.Pod.Env["WATCHED"], names)
		}
		if granted := GrantedResources(o, ""); slices.Contains(granted, "namespaces") != isForAll || (len(o.Missing) > 0) != (mode == "Unknown") {
			t.Errorf("%s: may use %q, and lacks %q", mode, granted, o.Missing)
		}
	}
}

func TestBundleGetsWhatOLMSupplies(t *testing.T) {
	files := bundleFiles()
	files["olm/0.10.0/manifests/crd.yaml"] = crdYAML("Gear", "gears.example")
	o, err := Find(testfiles.New(t, files), Options{})
	if err != nil {
		t.Fatal(err)
	}
	const stem = "/apiserver.local.config/certificates/apiserver"
	if o.Pod.Env["OPERATOR_CONDITION_NAME"] != "gears.v0.10.0" || !slices.Equal(o.Pod.CertificateFiles, []string{stem + ".crt", stem + ".key"}) {
		t.Errorf("got %+v", o.Pod)
	}
	service := jsonobj.Map(o.CRDs[1].Object, "spec", "conversion", "webhook", "clientConfig", "service")
	if service["name"] != "gears-operator-service" || service["namespace"] != "mill" || service["path"] != "/convert" || objects.SpecText(o.CRDs[0], "conversion", "strategy") == "Webhook" {
		t.Errorf("want a conversion webhook for Gear alone, got %v", o.CRDs)
	}
}
