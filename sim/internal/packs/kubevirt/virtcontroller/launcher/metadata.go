package launcher

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

const (
	// istioInjection is an annotation of the VMI, and also becomes a label of the pod.
	istioInjection  = "sidecar.istio.io/inject"
	skipBackupHooks = "kubevirt.io/skip-backup-hooks"
)

// keptOnInstance holds the prefixes of the VMI's annotations that the pod does not get.
var keptOnInstance = []string{"kubectl.kubernetes.io", "kubevirt.io/storage-observed-api-version", facts.AnnotationObservedVersion}

// addLabels passes on the VMI's labels, except for those that name a node.
func (t *Template) addLabels() {
	for name, value := range fakekit.Map(t.vmi.Content(), "metadata", "labels") {
		if name != facts.LabelNodeName && name != facts.LabelTargetNodeName {
			t.Labels[name] = value
		}
	}
	t.Labels[facts.LabelApp] = facts.Launcher
	t.Labels[facts.LabelCreatedBy] = t.vmi.UID
	t.Labels[facts.LabelVMName] = hostname(t.vmi)
	if name := t.vmi.Ref.Name; len(name) <= validation.DNS1035LabelMaxLength {
		t.Labels["vmi.kubevirt.io/id"] = name
	}
	if value, isSet := t.Annotations[istioInjection]; isSet {
		t.Labels[istioInjection] = value
	}
}

// addAnnotations passes on the VMI's annotations. A network plugin reads them, for example to choose the VM's subnet.
func (t *Template) addAnnotations(container string) {
	t.Annotations[facts.AnnotationDomain] = t.vmi.Ref.Name
	for name, value := range fakekit.Map(t.vmi.Content(), "metadata", "annotations") {
		if !slices.ContainsFunc(keptOnInstance, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			t.Annotations[name] = value
		}
	}
	t.Annotations["kubectl.kubernetes.io/default-container"] = container
	t.Annotations["descheduler.alpha.kubernetes.io/request-evict-only"] = ""
	t.Annotations[facts.AnnotationTransportUnix] = "true"
	if skips, _ := strconv.ParseBool(t.vmi.Annotation(skipBackupHooks)); !skips {
		t.addBackupHook("pre", "freeze", container)
		t.addBackupHook("post", "unfreeze", container)
		t.Annotations["pre.hook.backup.velero.io/timeout"] = "60s"
	}
}

// addBackupHook tells Velero what to do with the guest's file systems before or after a backup.
func (t *Template) addBackupHook(when, action, container string) {
	prefix := when + ".hook.backup.velero.io/"
	t.Annotations[prefix+"container"] = container
	t.Annotations[prefix+"command"] = fmt.Sprintf(`["/usr/bin/virt-freezer", "--%s", "--name", %q, "--namespace", %q]`, action, t.vmi.Ref.Name, t.vmi.Ref.Namespace)
}

// hostname returns the guest's host name, which defaults to the first DNS label of the VMI's name.
func hostname(vmi *facts.VMI) string {
	label, _, _ := strings.Cut(vmi.Ref.Name, ".")
	return cmp.Or(fakekit.String(vmi.Content(), "spec", "hostname"), label[:min(len(label), validation.DNS1123LabelMaxLength)])
}
