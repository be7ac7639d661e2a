package oracle

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// This file holds the rules for state that depends on the history on purpose. Keep docs/concepts/oracles.md in
// step.

// A rule selects fields by the kind of their object and by their path. nil matches everything.
type rule struct{ kinds, fields *regexp.Regexp }

type rules []rule

func on(kinds, fields string) (r rule) {
	if kinds != "" {
		r.kinds = regexp.MustCompile(`^(` + kinds + `)$`)
	}
	if fields != "" {
		r.fields = regexp.MustCompile(fields)
	}
	return r
}

func (all rules) match(kind, field string) bool {
	return slices.ContainsFunc(all, func(r rule) bool {
		return (r.kinds == nil || r.kinds.MatchString(kind)) && (r.fields == nil || r.fields.MatchString(field))
	})
}

var (
	// ignoredKinds are never compared, like Leases and Events.
	ignoredKinds = []string{"CustomResourceDefinition", "CertificateSigningRequest", "ControllerRevision"}
	// comparedMetadata are the fields of the metadata that are compared.
	comparedMetadata = []string{"labels", "annotations", "ownerReferences", "finalizers"}
	// itemKeys are the fields that name the items of a list, in order of preference.
	itemKeys = []string{"mountPath", "name", "type", "key", "port", "containerPort"}
)

// bookkeeping are the fields that record how an object came to be.
var bookkeeping = rules{
	on("", `(?i)(^|\.)(uid|resourceVersion|observedGeneration|creationTimestamp|caBundle)$`),
	on("", `(?i)^status\..*(generation|revision|resourceVersion|(hash(es)?|prior)(?-i:[^a-z]|$)|checksum|histor|previous|restart|attempt|retr(y|ies)|`+
		`failures|collision|counter|(reconcile|sync|update|change|error|run)s?Count|duration|elapsed|uptime|events|`+
		`(message|reason|description|details?|time|timestamp)$)`),
	on("", `^status(\..*)?\.(last|old|initial|next)([A-Z]|$|\.)|^status\..*[a-z](At|ID|Id|UID)$`),
	// The server allocates these.
	on("Service", `^spec\.(clusterIPs?|ipFamilies|healthCheckNodePort|ports\[.*\]\.nodePort)$`),
	on("PersistentVolumeClaim", `^spec\.volumeName$`),
	on("Pod", `^spec\.nodeName$`),
}

// A keyRule selects labels and annotations by the words of their key, as wordsOf returns them, and by their value.
// nil matches everything. A key says little by itself: upstream-hash-by has the word "hash", and a setting as its value.
type keyRule struct {
	words, value *regexp.Regexp
	labelsToo    bool
}

// digestValue matches a number, or a text with a part that is no word: hexadecimal, without vowels as in
// pod-template-hash, or base64.
const digestValue = `^[\d\W]*$|[0-9a-f]{6}|[bcdfghjklmnpqrstvwxz\d]{6}|[A-Za-z\d+/]{16}|[A-Za-z]\d+[A-Za-z]+\d`

// bookkeepingKeys are the labels and annotations that record how an object came to be.
var bookkeepingKeys = []keyRule{
	// A digest may cover generated text, such as a password.
	{regexp.MustCompile(`(hash|hashes|checksums?|digests?|\bsha\d+(sum)?)\d*\b`), regexp.MustCompile(digestValue), true},
	// Serial numbers and counters depend on the number of earlier writes.
	{regexp.MustCompile(`(revision|generation|resource ?version)s?\b`), regexp.MustCompile(`\d|` + digestValue), true},
	{regexp.MustCompile(`\b(count|counter|attempts?|retries)$`), regexp.MustCompile(`^\d+$`), false},
	// A record of the past may have any value.
	{regexp.MustCompile(`applied\b|\b(last|previous(ly)?|original|change cause)\b|restart|timestamp`), nil, false},
	// A JSON object is usually a copy of a spec.
	{nil, regexp.MustCompile(`^\{"`), false},
}

// restricted are the fields whose update Kubernetes forbids, always or in some states. Its validation then decides:
// see isImmutable. It is not asked about other fields, because it also rejects a change that needs a second one.
var restricted = rules{
	on("Deployment|ReplicaSet|DaemonSet|StatefulSet|Job", `^spec\.selector`),
	on("StatefulSet", `^spec\.(volumeClaimTemplates|serviceName|podManagementPolicy)`),
	on("Job", `^spec\.(template|completions|completionMode|backoffLimitPerIndex|podFailurePolicy|successPolicy|managedBy|scheduling)`),
	on("Pod|PersistentVolumeClaim|PersistentVolume", `^spec\.`),
	on("Service", `^spec\.loadBalancerClass`),
	on("Secret", `^type$`),
	on("RoleBinding|ClusterRoleBinding", `^roleRef`),
	on("StorageClass", `^(parameters|provisioner|reclaimPolicy|volumeBindingMode)`),
	on("PriorityClass", `^(value|preemptionPolicy)$`),
	on("IngressClass", `^spec\.controller$`),
	on("RuntimeClass", `^handler$`),
	on("EndpointSlice", `^addressType$`),
	on("ResourceQuota", `^spec\.scopes$`),
}

// kept are the kinds that hold data, or other objects, and that an operator may leave behind.
var kept = rules{on(`PersistentVolumeClaim|PersistentVolume|Namespace|.*(Snapshot|SnapshotContent|Backup)(\..*)?`, "")}

// revisions are the kinds of which an operator may keep old ones under generated names.
var revisions = rules{on(`ConfigMap|Secret|ReplicaSet|Job|.*Revision(\..*)?`, "")}

// numbered are the kinds whose replacement may have another serial number.
var numbered = rules{on("Pod|PersistentVolumeClaim", "")}

// elected are the fields that may name the member of a group that leads.
var elected = rules{on("", `^status\.`), on("Service", `^spec\.selector`), on("Endpoints|EndpointSlice", "")}

// podRole matches the value of a pod's label that says whether it leads.
var podRole = regexp.MustCompile(`(?i)^(primary|master|leader|active|replica|slave|secondary|follower|standby)$`)

// placement matches the paths at which the name of a node is the user's choice, not the scheduler's.
var placement = regexp.MustCompile(`(?i)nodeSelector|affinity`)

// freeKeys matches the path of a map whose keys the user chooses.
var freeKeys = regexp.MustCompile(`^(data|binaryData|stringData)\b|\.(labels|annotations|matchLabels|nodeSelector|limits|requests)\b`)

// These match the parts of a value that differ between correct runs.
var (
	moment  = `\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.]*(?:Z| ?[+-]\d\d:?\d\d)?(?: UTC)?(?: m=[+\d.]+)?|\d\d:\d\d:\d\d|\b1[89]\d{8}(?:\d{3})*\b`
	uuid    = `[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`
	address = `\b(?:` + regexp.QuoteMeta(kubelet.PodNetwork) + `|10\.0\.)\d+\.\d+(?:$|[^\d./])`
	varying = regexp.MustCompile(moment + `|` + uuid + `|` + address + `|\b[0-9a-f]{32,}\b`)
	// suffix matches the parts of a name that may be generated, a hash or a time; see generatedName.
	suffix  = regexp.MustCompile(`-(?:[bcdfghjklmnpqrstvwxz2456789]{5,}|[0-9a-f]{6,})\b`)
	ordinal = regexp.MustCompile(`-\d+\b`)
)

// generatedName replaces the generated parts of a name with "*".
func generatedName(name string) string {
	return suffix.ReplaceAllStringFunc(name, func(part string) string {
		if strings.ContainsAny(part, "ae") && !strings.ContainsAny(part, "0123456789") || part == "-https" || part == "-grpcs" {
			return part // a word
		}
		return "-*"
	})
}

// Role returns an object's name without the parts that are generated.
func Role(name string) string { return generatedName(name) }

// blur replaces keys, certificates, times, UIDs, hashes, assigned addresses and generated names with "*".
func blur(text string) string {
	if pemBlock.MatchString(text) {
		return "*"
	}
	return generatedName(varying.ReplaceAllString(text, "*"))
}

// These classify the status of a custom resource.
var (
	phaseField = regexp.MustCompile(`(?i)(phase|state|status|stage|health)$`)
	// failedWord and waitingWord match a phase or a reason; restingWord matches the phases that only
	// say what was done last; finishedWord those of work that runs once.
	failedWord   = regexp.MustCompile(`(?i)error|fail|invalid|degraded|unhealthy|unschedulable|backoff|rejected|refused|denied|forbidden|unsupported|not.?(supported|allowed)|immutable`)
	waitingWord  = regexp.MustCompile(`(?i)pending|progress|wait|not.?ready|unavailable|unknown|initiali[sz]|(creat|start|provision|deploy|reconcil|updat|upgrad|expand|schedul|install|configur|scal|roll|bootstrapp)ing`)
	restingWord  = regexp.MustCompile(`(?i)^(created|updated|upgraded|scaled|configured|reconciled|synced|applied|deployed|installed|unchanged|ready|running|active|ok)$`)
	finishedWord = regexp.MustCompile(`(?i)^(succeeded|successful|success|completed?|finished|done|stopped|cancell?ed|aborted|expired)$`)
	// mainCondition, goodCondition and badCondition match the types of conditions: the one that sums up
	// the object, and those that should be True or False.
	mainCondition = regexp.MustCompile(`^(Ready|Available|Healthy|Reconciled|Synced)$`)
	goodCondition = regexp.MustCompile(`(Ready|Available|Healthy|Reconciled|Synced|Running|Valid|Accepted)$`)
	badCondition  = regexp.MustCompile(`(Error|Errored|Failed|Failure|Degraded|Invalid|Stalled)$`)
	// deferral matches the type or reason of a condition by which an operator says that an edit awaits
	// a step of the user.
	deferral = regexp.MustCompile(`(?i)restart|reboot|approv|manual|maintenance`)
)

// These match the fields of a manifest by which the user tells an operator to do nothing, or to keep
// what it created. The value must be true, or match keepingValue.
var (
	pausingField = regexp.MustCompile(`(?i)pause|suspend|unmanaged|hibernat|skip.?reconcil|dry.?run`)
	keepingField = regexp.MustCompile(`(?i)retain|keep|preserve|orphan|protect|prevent`)
	keepingValue = regexp.MustCompile(`(?i)^(retain|keep|orphan|abandon|detach|halt|DoNotTerminate|DoNothing)$`)
	// notKeeping matches the words in which keepingField matches by accident, and storageField the paths at
	// which it is about volumes.
	notKeeping   = regexp.MustCompile(`(?i)keep.?alive|keeper|protected.?mode`)
	storageField = regexp.MustCompile(`(?i)volume|storage|persist|pvc|claim|disk`)
)

// isCustom reports whether an object's kind is not one of Kubernetes' own.
func isCustom(content map[string]any) bool {
	group, _, _ := strings.Cut(standin.String(content, "apiVersion"), "/")
	prefix, official := strings.CutSuffix(group, ".k8s.io")
	builtIn := []string{
		"admissionregistration", "apiextensions", "apiregistration", "certificates", "coordination", "discovery", "events",
		"flowcontrol.apiserver", "networking", "node", "rbac.authorization", "resource", "scheduling", "storage",
	}
	return strings.Contains(group, ".") && (!official || !slices.Contains(builtIn, prefix))
}
