package values

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Parts of values. Every node of the simulated cluster runs Linux on amd64.
const (
	onLinux      = `{matchExpressions: [{key: kubernetes.io/os, operator: In, values: [linux]}]}`
	onAMD64      = `{matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64]}]}`
	onNoNode     = `{matchExpressions: [{key: example.com/no-such-label, operator: In, values: [x]}]}`
	needsLinux   = `{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` + onLinux + `]}}`
	needsNoNode  = `{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [` + onNoNode + `]}}`
	prefersAMD64 = `{preferredDuringSchedulingIgnoredDuringExecution: [{weight: 10, preference: ` + onAMD64 + `}]}`
	somePods     = `{matchLabels: {example.com/group: $NAME}}`
	prefersPods  = `{preferredDuringSchedulingIgnoredDuringExecution: [{weight: 10, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: ` + somePods + `}}]}`
	largerClaim  = `{accessModes: [ReadWriteOnce], resources: {requests: {storage: $STORAGE}}}`
	smallClaim   = `{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`
)

// typeShapes are the shapes of Kubernetes' types. The first match counts.
var typeShapes = []shape{
	{names: "*probe lifecycle", under: "*initContainers"},
	{names: "resources", next: "ephemeralContainers"}, // a pod's own resources must cover those of its containers
	{names: "selector", next: "revisionHistoryLimit"}, // a workload's selector must match its template
	{
		names: "affinity", like: corev1.Affinity{}, needs: "nodeAffinity", own: true, loose: true,
		values: []string{`{nodeAffinity: ` + needsLinux + `}`, `{nodeAffinity: ` + prefersAMD64 + `}`, `{podAntiAffinity: ` + prefersPods + `}`},
		bad:    []badValue{{delta.FitsNoNode, `{nodeAffinity: ` + needsNoNode + `}`}},
	},
	{
		names: "nodeAffinity", like: corev1.NodeAffinity{}, needs: "requiredDuringSchedulingIgnoredDuringExecution", own: true,
		values: []string{needsLinux, prefersAMD64}, bad: []badValue{{delta.FitsNoNode, needsNoNode}}, only: "*nodeAffinity",
	},
	{
		names: "podAffinity podAntiAffinity", like: corev1.PodAffinity{}, needs: "preferredDuringSchedulingIgnoredDuringExecution", own: true,
		values: []string{prefersPods, prefersPods},
	},
	{
		like: corev1.NodeSelector{}, needs: "nodeSelectorTerms", own: true,
		values: []string{`{nodeSelectorTerms: [` + onLinux + `]}`, `{nodeSelectorTerms: [` + onAMD64 + `]}`},
		bad:    []badValue{{delta.FitsNoNode, `{nodeSelectorTerms: [` + onNoNode + `]}`}},
	},
	{
		like: corev1.NodeSelectorTerm{}, needs: "matchExpressions matchFields", own: true,
		values: []string{onLinux, onAMD64}, bad: []badValue{{delta.FitsNoNode, onNoNode}},
	},
	{
		like: metav1.LabelSelector{}, needs: "matchLabels", only: "*nodeSelector *nodeLabelSelector *nodes", own: true,
		values: []string{`{matchLabels: {kubernetes.io/os: linux}}`, onAMD64},
		bad:    []badValue{{delta.FitsNoNode, `{matchLabels: {example.com/no-such-label: x}}`}},
	},
	{
		names: "labelSelector *podSelector *namespaceSelector", like: metav1.LabelSelector{}, needs: "matchLabels", not: "volumeMode",
		values: []string{`{matchExpressions: [{key: example.com/$NAME, operator: DoesNotExist}]}`, somePods, somePods},
	},
	{
		names: "*tolerations", like: corev1.Toleration{}, needs: "key operator effect", list: true,
		values: []string{
			`[{key: example.com/$NAME, operator: Exists, effect: NoSchedule}]`,
			`[{key: example.com/$NAME, operator: Equal, value: b, effect: NoExecute, tolerationSeconds: 60}]`,
		},
	},
	{
		names: "topologySpreadConstraints", like: corev1.TopologySpreadConstraint{}, needs: "maxSkew topologyKey", list: true, own: true,
		values: []string{
			`[{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: ` + somePods + `}]`,
			`[{maxSkew: 2, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: ` + somePods + `}]`,
		},
		bad: []badValue{{delta.FitsNoNode, `[{maxSkew: 1, topologyKey: example.com/no-such-label, whenUnsatisfiable: DoNotSchedule, labelSelector: ` + somePods + `}]`}},
	},
	{
		like: corev1.VolumeResourceRequirements{}, needs: "requests", names: "resources", next: "accessModes", own: true,
		values: []string{`{requests: {storage: $STORAGE}}`, `{requests: {storage: $STORAGE}}`},
	},
	{
		names: "*resources", like: corev1.ResourceRequirements{}, needs: "requests limits", own: true,
		values: []string{
			`{requests: {cpu: 100m, memory: 256Mi}, limits: {cpu: "1", memory: 1Gi}}`,
			`{requests: {cpu: 200m, memory: 512Mi}, limits: {cpu: "2", memory: 2Gi}}`,
			`{requests: {cpu: 150m}}`,
		},
		bad: []badValue{{delta.FitsNoNode, `{requests: {cpu: "1000", memory: 256Mi}, limits: {cpu: "1000", memory: 1Gi}}`}},
	},
	{
		like: corev1.PersistentVolumeClaimSpec{}, needs: "accessModes resources", descend: true, extend: true,
		values: []string{largerClaim, largerClaim},
	},
	{
		names: "*probe", like: corev1.Probe{}, needs: "periodSeconds failureThreshold", own: true,
		values: []string{
			`{tcpSocket: {port: $PORT}, periodSeconds: 7, failureThreshold: 4}`,
			`{exec: {command: ["true"]}, periodSeconds: 9, timeoutSeconds: 2}`,
			`{httpGet: {path: /healthz, port: $PORT}, initialDelaySeconds: 1}`,
		},
	},
	{
		names: "lifecycle", like: corev1.Lifecycle{}, needs: "preStop", own: true,
		values: []string{`{preStop: {exec: {command: ["true"]}}}`, `{postStart: {exec: {command: ["true"]}}}`},
	},
	{
		names: "env *envs *envVars extraEnv", like: corev1.EnvVar{}, needs: "name value valueFrom", list: true, extend: true,
		values: []string{
			`[{name: EXAMPLE_$ID, value: a}]`,
			`[{name: EXAMPLE_$ID, valueFrom: {secretKeyRef: {name: $NAME, key: value}}}]`,
			`[{name: EXAMPLE_$ID, valueFrom: {configMapKeyRef: {name: $NAME, key: value}}}]`,
		},
	},
	{
		names: "*envFrom *envsFrom", like: corev1.EnvFromSource{}, needs: "configMapRef secretRef", list: true,
		values: []string{`[{configMapRef: {name: $NAME}}]`, `[{secretRef: {name: $NAME}}]`},
	},
	{
		names: "volumes extraVolumes additionalVolumes", like: corev1.Volume{}, needs: "name emptyDir", list: true, own: true, extend: true,
		values: []string{`[{name: $NAME, emptyDir: {}}]`, `[{name: $NAME, configMap: {name: $NAME}}]`, `[{name: $NAME, secret: {secretName: $NAME}}]`},
	},
	{
		like: corev1.VolumeSource{}, needs: "emptyDir hostPath secret", own: true,
		values: []string{`{emptyDir: {}}`, `{persistentVolumeClaim: {claimName: $NAME}}`, `{secret: {secretName: $NAME}}`},
	},
	{
		names: "emptyDir", like: corev1.EmptyDirVolumeSource{}, needs: "medium sizeLimit",
		values: []string{`{sizeLimit: 1Gi}`, `{medium: Memory}`},
	},
	{
		names: "*volumeMounts", like: corev1.VolumeMount{}, needs: "name mountPath", only: "*mounts", list: true, own: true, extend: true, mounts: true,
		values: []string{`[{name: $NAME, mountPath: /dev/null/$NAME}]`, `[{name: $NAME, mountPath: /dev/null/$NAME, readOnly: true}]`},
	},
	{
		names: "containerSecurityContext", like: corev1.SecurityContext{}, needs: "allowPrivilegeEscalation", own: true,
		values: []string{`{allowPrivilegeEscalation: false, runAsUser: 1001}`, `{readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}`},
	},
	{
		names: "podSecurityContext", like: corev1.PodSecurityContext{}, needs: "fsGroup", own: true,
		values: []string{`{runAsUser: 1001, fsGroup: 1001}`, `{runAsUser: 1002, runAsNonRoot: true}`},
	},
	{names: "*securityContext", own: true, values: []string{`{runAsUser: 1001}`, `{runAsUser: 1002, runAsNonRoot: true}`}},
	{names: "ephemeralContainers"},
	{
		names: "*containers sidecars", like: corev1.Container{}, needs: "name image volumeMounts", list: true, own: true, extend: true, descend: true,
		values: []string{`[{name: $NAME, image: "registry.example.com/$NAME:1.0.1"}]`, `[{name: $NAME, image: "registry.example.com/$NAME:1.0.1"}]`},
	},
	{
		like: corev1.ContainerPort{}, needs: "containerPort", list: true, own: true, extend: true,
		values: []string{`[{name: p$ID, containerPort: $PORT, protocol: TCP}]`, `[{name: p$ID, containerPort: $PORT, protocol: UDP}]`},
	},
	{
		like: corev1.ServicePort{}, needs: "port targetPort", list: true, own: true, extend: true,
		values: []string{`[{name: p$ID, port: $PORT, targetPort: $PORT, protocol: TCP}]`, `[{name: p$ID, port: $PORT, protocol: TCP}]`},
	},
	{
		names: "dnsConfig", like: corev1.PodDNSConfig{}, needs: "nameservers searches",
		values: []string{`{options: [{name: ndots, value: "2"}]}`, `{nameservers: [192.0.2.53], searches: [example.com]}`},
	},
	{
		names: "hostAliases", like: corev1.HostAlias{}, needs: "ip hostnames", list: true,
		values: []string{`[{ip: 192.0.2.10, hostnames: [$NAME.example.com]}]`, `[{ip: 192.0.2.11, hostnames: [$NAME.example.com]}]`},
	},
	{
		like: appsv1.DeploymentStrategy{}, needs: "type rollingUpdate", only: "strategy *deploymentStrategy", own: true,
		values: []string{`{type: RollingUpdate, rollingUpdate: {maxUnavailable: 1, maxSurge: 2}}`, `{type: Recreate}`},
	},
	{
		like: appsv1.StatefulSetUpdateStrategy{}, needs: "type rollingUpdate", own: true,
		values: []string{`{type: RollingUpdate, rollingUpdate: {maxUnavailable: 2}}`, `{type: OnDelete}`, `{type: RollingUpdate}`},
	},
	{
		like: appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{}, needs: "whenDeleted whenScaled",
		values: []string{`{whenDeleted: Delete, whenScaled: Retain}`, `{whenDeleted: Retain, whenScaled: Delete}`},
	},
	{
		names: "pdb *podDisruptionBudget", like: policyv1.PodDisruptionBudgetSpec{}, needs: "minAvailable maxUnavailable", own: true, loose: true,
		values: []string{`{maxUnavailable: 1}`, `{minAvailable: 1}`, `{maxUnavailable: 2}`},
	},
	{
		like: corev1.SecretVolumeSource{}, needs: "secretName defaultMode",
		values: []string{`{secretName: $NAME}`, `{secretName: $NAME}`},
	},
	{
		like: corev1.ConfigMapVolumeSource{}, needs: "name defaultMode",
		values: []string{`{name: $NAME}`, `{name: $NAME}`},
	},
	{
		like: corev1.SecretKeySelector{}, needs: "name key optional",
		values: []string{`{name: $NAME, key: value}`, `{name: $NAME, key: value}`},
	},
	{
		names: "*pullSecrets", like: corev1.LocalObjectReference{}, needs: "name", list: true, only: "*secrets *configMaps",
		values: []string{`[{name: $NAME}]`, `[{name: $NAME}]`},
	},
}
