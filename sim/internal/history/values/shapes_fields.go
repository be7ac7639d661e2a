package values

import "github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"

var noSuchLabel = []badValue{{delta.FitsNoNode, `{example.com/no-such-label: x}`}}

// fieldShapes are the shapes of Kubernetes' fields whose type says too little. The first match
// counts.
var fieldShapes = []shape{
	// Metadata.
	{names: "*nodeSelector *nodeLabels *nodeAffinityLabels *nodeSelectorLabels", own: true, values: []string{`{kubernetes.io/os: linux}`, `{kubernetes.io/arch: amd64}`}, bad: noSuchLabel},
	{
		names: "*labels *annotations", extend: true, own: true,
		values: []string{`{example.com/$FIRST: a}`, `{example.com/$FIRST: b}`, `{example.com/$NAME: c}`},
	},

	// Pods.
	{
		names: "*nodeName", own: true, values: []string{"node-a"},
		bad: []badValue{{delta.FitsNoNode, "no-such-node"}},
	},
	{names: "schedulerName", own: true, values: []string{"default-scheduler"}, bad: []badValue{{delta.FitsNoNode, "no-such-scheduler"}}},
	{names: "*pullPolicy", own: true, values: []string{"Always", "IfNotPresent"}},
	{names: "dnsPolicy", own: true, values: []string{"Default", "ClusterFirstWithHostNet", "ClusterFirst"}},
	{names: "restartPolicy", was: "OnFailure Never", own: true, values: []string{"OnFailure", "Never"}},
	{names: "restartPolicy"},
	{names: "terminationMessagePolicy", values: []string{"FallbackToLogsOnError", "File"}},
	{names: "hostname subdomain", next: "containers", own: true, values: []string{"$NAME", "$NAME"}},
	{names: "os", next: "containers", own: true, values: []string{"{name: linux}"}},
	{names: "runAsUser runAsGroup fsGroup", values: []string{"1001", "1002"}},
	{names: "hostNetwork hostPID hostIPC", own: true, values: []string{"true", "false"}},
	{names: "hostUsers", own: true, values: []string{"true"}},
	{names: "activeDeadlineSeconds priority preemptionPolicy overhead hostnameOverride workloadRef schedulingGroup evictionResponders", next: "containers"},
	{names: "hostPath readinessGates schedulingGates resourceClaims volumeDevices restartPolicyRules requiredDuringScheduling*"},
	{names: "resizePolicy", values: []string{`[{resourceName: cpu, restartPolicy: NotRequired}]`, `[{resourceName: memory, restartPolicy: NotRequired}]`}},
	{names: "requests", own: true, values: []string{`{cpu: 100m}`, `{cpu: 200m}`, `{memory: 256Mi}`}, bad: []badValue{{delta.FitsNoNode, `{cpu: "1000"}`}}},
	{names: "limits", own: true, values: []string{`{cpu: "2"}`, `{cpu: "3"}`, `{memory: 4Gi}`}},
	{names: "zone", own: true, values: []string{"zone-a"}},
	{names: "topologyKey", own: true, values: []string{"kubernetes.io/hostname", "kubernetes.io/os"}},

	// Workloads.
	{names: "podManagementPolicy", values: []string{"Parallel", "OrderedReady"}},
	{names: "concurrencyPolicy", values: []string{"Forbid", "Replace", "Allow"}},
	{names: "completionMode", values: []string{"NonIndexed", "Indexed"}},
	{names: "minAvailable", next: "maxUnavailable", with: "{maxUnavailable: null}", values: []string{"1", `"50%"`, "2"}},
	{names: "maxUnavailable", next: "minAvailable", with: "{minAvailable: null}", values: []string{"1", `"50%"`, "2"}},
	{
		names: "*claimTemplates", own: true, extend: true, descend: true,
		values: []string{`[{metadata: {name: $NAME}, spec: ` + smallClaim + `}]`, `[{metadata: {name: $NAME}, spec: ` + smallClaim + `}]`},
	},

	// Services.
	{names: "serviceType", values: []string{"NodePort", "LoadBalancer", "ClusterIP"}},
	{names: "type", under: "*service *svc *serviceSpec *serviceConfig *serviceTemplate *serviceOptions", values: []string{"NodePort", "LoadBalancer", "ClusterIP"}},
	{names: "type", next: "clusterIP", own: true, values: []string{"NodePort", "LoadBalancer", "ClusterIP"}},
	{names: "clusterIP", own: true, values: []string{"None"}},
	{names: "clusterIPs externalName healthCheckNodePort"},
	{names: "*nodePort", own: true, with: "{type: NodePort, serviceType: NodePort}", values: []string{"$NODEPORT", "$NODEPORT"}},
	{names: "externalTrafficPolicy", own: true, with: "{type: LoadBalancer}", values: []string{"Local", "Cluster"}},
	{names: "internalTrafficPolicy", values: []string{"Local", "Cluster"}},
	{names: "allocateLoadBalancerNodePorts", own: true, with: "{type: LoadBalancer}", values: []string{"false", "true"}},
	{names: "loadBalancerClass", own: true, with: "{type: LoadBalancer}", values: []string{"example.com/a", "example.com/b"}},
	{names: "loadBalancerIP", own: true, with: "{type: LoadBalancer}", values: []string{"192.0.2.20", "192.0.2.21"}},
	{names: "loadBalancerSourceRanges", own: true, with: "{type: LoadBalancer}", values: []string{"[192.0.2.0/24]", "[198.51.100.0/24]"}},
	{names: "sessionAffinity", values: []string{"ClientIP", "None"}},
	{
		names: "sessionAffinityConfig", with: "{sessionAffinity: ClientIP}",
		values: []string{"{clientIP: {timeoutSeconds: 60}}", "{clientIP: {timeoutSeconds: 120}}"},
	},
	{names: "ipFamilies", own: true, values: []string{"[IPv4]"}},
	{names: "ipFamilyPolicy", own: true, values: []string{"PreferDualStack", "SingleStack"}},
	{names: "trafficDistribution", values: []string{"PreferSameZone", "PreferSameNode"}},
	{names: "protocol", next: "port", values: []string{"TCP", "UDP"}},
	{names: "pathType", values: []string{"Prefix", "Exact"}},

	// Claims.
	{names: "*accessModes", values: []string{"[ReadWriteOnce]", "[ReadWriteMany]"}},
	{names: "*accessMode", values: []string{"ReadWriteOnce", "ReadWriteMany"}},
	{names: "volumeMode", own: true, values: []string{"Filesystem"}},
	{names: "selector volumeName dataSource dataSourceRef volumeAttributesClassName", next: "accessModes"},
}
