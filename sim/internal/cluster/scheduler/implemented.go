package scheduler

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented/placement"
)

var _ = implemented.ByFake(Fake.Name, append(implemented.InPodSpecs("", podFields), implemented.Subtree{Kind: "Node", At: "spec", Fields: nodeFields})...)

var podFields = implemented.FieldSet{
	Honoured: []string{"containers", "initContainers", "nodeName", "nodeSelector", "overhead", "schedulerName", "schedulingGates", "tolerations", "volumes"},
	Data: []string{
		"activeDeadlineSeconds", "automountServiceAccountToken", "dnsConfig", "dnsPolicy", "enableServiceLinks", "ephemeralContainers",
		"evictionResponders", "hostAliases", "hostIPC", "hostNetwork", "hostPID", "hostUsers", "hostname", "hostnameOverride",
		"imagePullSecrets", "os", "preemptionPolicy", "readinessGates", "restartPolicy", "runtimeClassName", "securityContext",
		"serviceAccount", "serviceAccountName", "setHostnameAsFQDN", "shareProcessNamespace", "subdomain", "terminationGracePeriodSeconds",
	},
	DataUnless: map[string]string{"priority": placement.MayPreempt, "priorityClassName": placement.MayPreempt},
	Nested:     map[string]implemented.FieldSet{"affinity": placement.Affinity, "topologySpreadConstraints": placement.Spread},
}

var nodeFields = implemented.FieldSet{
	Honoured: []string{"taints", "unschedulable"},
	Data:     []string{"configSource", "externalID", "podCIDR", "podCIDRs", "providerID"},
}
