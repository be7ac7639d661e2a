//go:build conformance

package conformance

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/discovery"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

// emulationDifferences are the accepted differences between an emulated version and a real server of that version. They
// were recorded with kube-apiserver 1.34.3, and do not apply to the newest version.
var emulationDifferences = slices.Concat(
	[]knownDifference{
		{"aggregated discovery", ".resources", "the subresource csinodes/status is newer than its kind, and has no feature gate"},
		{"clients: OpenAPI v3", ".evictionResponders", "the schemas have the fields of the newest version"},
		{"clients: OpenAPI v3", ".schedulingGroup", "as above"},
		{"clients: tables", ".description", "columns have the descriptions of the newest version"},
		{"ControllerRevision/as a table", ".description", "as above"},
		{"ServiceAccount/as a table", ".columnDefinitions", "1.34 has the column Secrets"},
		{"ServiceAccount/as a table", ".cells", "as above"},
		{"VMIM isolates its status", ".managedFields", "in 1.34, the writer of a custom resource's status owns the metadata that it sends, although the server drops that metadata"},
		{"VirtualMachine/status subresource", ".managedFields", "as above"},
		{"VirtualMachine/status subresource", ".resourceVersion", "as above"},
		{"VirtualMachineInstanceMigration/status subresource", ".managedFields", "as above"},
		{"VirtualMachineInstanceMigration/status subresource", ".resourceVersion", "as above"},
		{"bare: users", "10 GET", "1.34 answers the impersonation of a group without a user with 500 instead of 400"},
	},
	reworded("1.34 passes on the error of the JSON decoder", "/malformed patches", "JSON patch operations"),
	reworded("1.34 gives no index of the reference", "invalid owner references"),
	reworded("1.34 prints the type of the value that a CEL rule refuses", "custom resources: changes that rules refuse", "generated Rule/"),
	reworded(`1.34 has other words for "field is immutable"`, "generated StatefulSet/", "RoleBinding/roleRef", "generated StorageClass/"),
	reworded("1.34 calls a missing value invalid, or has other words for a limit",
		"generated HorizontalPodAutoscaler/", "generated RuntimeClass/handler", "generated CSINode/spec.drivers", "generated VolumeAttachment/spec"),
	reworded("the message prints a Go struct with the fields of the newest version", "generated Job/"),
	reworded("as above, and 1.34 also validates the content of a refused update", "generated ResourceClaim/"),
)

// reworded returns the differences of cases in which both servers refuse the same requests with other words.
func reworded(reason string, cases ...string) (all []knownDifference) {
	for _, where := range cases {
		all = append(all, knownDifference{where, ".message", reason}, knownDifference{where, ".details.causes", reason})
	}
	return all
}

// newerCases maps a substring of the names of cases to the first minor version that serves their kind. The cases of
// discovery check that both servers lack the kind before.
var newerCases = map[string]int{
	"MutatingAdmissionPolicy": 36,
	"ClusterTrustBundle":      37,
	"DeviceTaintRule":         37,
	"PodCertificateRequest":   37,
	"StorageVersionMigration": 37,
}

// releaseOf returns the release that the simulated server must emulate to be compared with a real one.
func releaseOf(t *testing.T, reference *server) emulation.Release {
	t.Helper()
	info, err := discovery.NewDiscoveryClientForConfigOrDie(reference.config).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	version, err := kubeversion.Parse(info.Major + "." + info.Minor)
	if err != nil {
		t.Fatalf("the kube-apiserver in KUBEBUILDER_ASSETS: %v", err)
	}
	return emulation.Release{Version: version}
}

// appliesTo reports whether a release has the kinds of the case.
func (c testCase) appliesTo(release emulation.Release) bool {
	for where, since := range newerCases {
		if strings.Contains(c.name, where) && release.Version.Minor() < since {
			return false
		}
	}
	return true
}

// isLimitOfEmulation reports whether emulationDifferences covers a difference of a case.
func isLimitOfEmulation(release emulation.Release, name string, d difference) bool {
	return !release.Version.IsNewest() && slices.ContainsFunc(emulationDifferences, func(k knownDifference) bool {
		return strings.Contains(name, k.where) && strings.Contains(d.path, k.path)
	})
}
