package envtest

import "strings"

// This file lists the names that any kube-apiserver of knownReleases accepts. A suite may be written for any of them, and
// Kubernetes' own options know only one release, and would link about 200 more packages.

const (
	oldestKnown   = "1.30"
	newestKnown   = "1.37"
	knownReleases = oldestKnown + " to " + newestKnown
)

// KnowsRelease reports whether CheckStart has the names of a release such as "1.34". Its minor version has two digits.
func KnowsRelease(release string) bool { return oldestKnown <= release && release <= newestKnown }

// The flags of kube-apiserver by the type of their values, including the deprecated flags that --help hides.
var (
	addressFlags = strings.Fields(`
		advertise-address bind-address`)
	boolFlags = strings.Fields(`
		aggregator-reject-forwarding-redirect allow-privileged anonymous-auth audit-log-batch-throttle-enable audit-log-compress
		audit-log-truncate-enabled audit-webhook-batch-throttle-enable audit-webhook-truncate-enabled contention-profiling disable-http2-serving
		emulation-forward-compatible enable-aggregator-routing enable-bootstrap-token-auth enable-garbage-collector enable-logs-handler
		enable-priority-and-fairness encryption-provider-config-automatic-reload log-json-split-stream log-text-split-stream permit-address-sharing
		permit-port-sharing profiling runtime-config-emulation-forward-compatible service-account-extend-token-expiration service-account-lookup
		shutdown-send-retry-after watch-cache`)
	durationFlags = strings.Fields(`
		audit-log-batch-max-wait audit-webhook-batch-initial-backoff audit-webhook-batch-max-wait audit-webhook-initial-backoff
		authentication-token-webhook-cache-ttl authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl
		coordinated-leadership-lease-duration coordinated-leadership-renew-deadline coordinated-leadership-retry-period etcd-compaction-interval
		etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-readycheck-timeout event-ttl kubelet-timeout
		livez-grace-period log-flush-frequency request-timeout service-account-max-token-expiration shutdown-delay-duration
		shutdown-watch-termination-grace-period storage-initialization-timeout`)
	floatFlags = strings.Fields(`
		audit-log-batch-throttle-qps audit-webhook-batch-throttle-qps goaway-chance`)
	integerFlags = strings.Fields(`
		apiserver-count audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-throttle-burst audit-log-maxage audit-log-maxbackup
		audit-log-maxsize audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-webhook-batch-buffer-size
		audit-webhook-batch-max-size audit-webhook-batch-throttle-burst audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size
		default-not-ready-toleration-seconds default-unreachable-toleration-seconds default-watch-cache-size delete-collection-workers
		http2-max-streams-per-connection kubelet-port kubelet-read-only-port kubernetes-service-node-port lease-reuse-duration-seconds
		max-connection-bytes-per-sec max-mutating-requests-inflight max-requests-inflight min-request-timeout secure-port`)
	textFlags = strings.Fields(`
		admission-control admission-control-config-file allow-metric-labels allow-metric-labels-manifest api-audiences audit-log-format
		audit-log-mode audit-log-path audit-log-version audit-policy-file audit-webhook-config-file audit-webhook-mode audit-webhook-version
		authentication-config authentication-token-webhook-config-file authentication-token-webhook-version authorization-config authorization-mode
		authorization-policy-file authorization-webhook-config-file authorization-webhook-version cert-dir client-ca-file cloud-config
		cloud-provider cloud-provider-gce-l7lb-src-cidrs cloud-provider-gce-lb-src-cidrs cors-allowed-origins debug-socket-path
		disable-admission-plugins disabled-metrics egress-selector-config-file emulated-version enable-admission-plugins encryption-provider-config
		endpoint-reconciler-type etcd-cafile etcd-certfile etcd-keyfile etcd-prefix etcd-servers etcd-servers-overrides external-hostname
		feature-gates kubelet-certificate-authority kubelet-client-certificate kubelet-client-key kubelet-preferred-address-types
		log-json-info-buffer-size log-text-info-buffer-size logging-format min-compatibility-version oidc-ca-file oidc-client-id oidc-groups-claim
		oidc-groups-prefix oidc-issuer-url oidc-required-claim oidc-signing-algs oidc-username-claim oidc-username-prefix peer-advertise-ip
		peer-advertise-port peer-ca-file proxy-client-cert-file proxy-client-key-file requestheader-allowed-names requestheader-client-ca-file
		requestheader-extra-headers-prefix requestheader-group-headers requestheader-uid-headers requestheader-username-headers runtime-config
		service-account-issuer service-account-jwks-uri service-account-key-file service-account-signing-endpoint service-account-signing-key-file
		service-cluster-ip-range service-node-port-range show-hidden-metrics-for-version storage-backend storage-media-type
		strict-transport-security-directives tls-cert-file tls-cipher-suites tls-curve-preferences tls-min-version tls-private-key-file
		tls-sni-cert-key token-auth-file tracing-config-file vmodule watch-cache-sizes`)
)

var admissionPlugins = strings.Fields(`
	AlwaysAdmit AlwaysDeny AlwaysPullImages CertificateApproval CertificateSigning CertificateSubjectRestriction ClusterTrustBundleAttest
	DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs EventRateLimit ExtendedResourceToleration
	ImagePolicyWebhook JobValidation LimitPodHardAntiAffinityTopology LimitRanger MutatingAdmissionPolicy MutatingAdmissionWebhook
	NamespaceAutoProvision NamespaceExists NamespaceLifecycle NodeDeclaredFeatureValidator NodeRestriction OwnerReferencesPermissionEnforcement
	PersistentVolumeClaimResize PersistentVolumeLabel PodGroupProtection PodGroupWorkloadExists PodNodeSelector PodResizeValidator PodSecurity
	PodTolerationRestriction PodTopologyLabels Priority ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection
	TaintNodesByCondition ValidatingAdmissionPolicy ValidatingAdmissionWebhook`)

// unlinkedGates are the feature gates that vmreplay's copy of Kubernetes does not register, mostly because they were removed.
var unlinkedGates = strings.Fields(`
	APIListChunking APIPriorityAndFairness APIServerTracing AdmissionWebhookMatchConditions AggregatedDiscoveryEndpoint
	AllowServiceLBStatusOnNonLB AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AppArmor AppArmorFields AuthorizeNodeWithSelectors
	AuthorizeWithSelectors BtreeWatchCache CPUCFSQuotaPeriod CPUManager CSIMigrationPortworx CSIMigrationRBD CSINodeExpandSecret
	CloudDualStackNodeIPs ComponentSLIs ConsistentHTTPGetHandlers ConsistentListFromCache ContextualLogging
	ControllerManagerReleaseLeaderElectionLockOnExit CronJobsScheduledAnnotation CustomResourceValidationExpressions DRAControlPlaneController
	DefaultHostNetworkHostPortsInPodTemplates DevicePluginCDIDevices DisableCloudProviders DisableKubeletCloudCredentialProviders
	EfficientWatchResumption ElasticIndexedJob GangScheduling HPAContainerMetrics HonorPVReclaimPolicy InPlacePodVerticalScalingAllocatedStatus
	InTreePluginAWSUnregister InTreePluginAzureDiskUnregister InTreePluginAzureFileUnregister InTreePluginGCEUnregister
	InTreePluginOpenStackUnregister InTreePluginPortworxUnregister InTreePluginRBDUnregister InTreePluginvSphereUnregister
	JobBackoffLimitPerIndex JobPodFailurePolicy JobPodReplacementPolicy JobReadyPods JobSuccessPolicy KMSv2 KMSv2KDF
	KubeProxyDrainingTerminatingNodes LegacyServiceAccountTokenCleanUp LegacySidecarContainers LoadBalancerIPMode LogarithmicScaleDown
	LoggingAlphaOptions LoggingBetaOptions MemoryManager MinDomainsInPodTopologySpread NativeHistograms NewVolumeManagerReconstruction
	NodeOutOfServiceVolumeDetach OrderedNamespaceDeletion PDBUnhealthyPodEvictionPolicy PersistentVolumeLastPhaseTransitionTime
	PodDisruptionConditions PodHostIPs PodIndexLabel PodLifecycleSleepAction PodLifecycleSleepActionAllowZero PreventStaticPodAPIReferences
	ProbeHostPodSecurityStandards ReadWriteOncePod RelaxedDNSSearchValidation RemainingItemCount ResilientWatchCacheInitialization
	RetryGenerateName RuntimeClassInImageCriAPI SchedulerQueueingHints ServerSideApply ServerSideFieldValidation ServiceNodePortStaticSubrange
	ServiceTrafficDistribution SidecarContainers SizeMemoryBackedVolumes SkipReadOnlyValidationGCE StableLoadBalancerNodeSet
	StatefulSetAutoDeletePVC StatefulSetStartOrdinal StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf
	StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks StructuredAuthenticationConfiguration StructuredAuthorizationConfiguration
	TopologyAwareHints UserNamespacesPodSecurityStandards ValidatingAdmissionPolicy VolumeCapacityPriority WatchBookmark
	WatchFromStorageWithoutResourceVersion WorkloadAwarePreemption ZeroLimitedNominalConcurrencyShares`)

// unlinkedLocks holds, by minor version, the settings to which that release has locked gates of unlinkedGates. The list comes
// from the sources of 1.34 and 1.36, so it lacks the gates that were removed before 1.34.
var unlinkedLocks = map[int]string{
	31: `LogarithmicScaleDown=true`,
	32: `AllowServiceLBStatusOnNonLB=false CronJobsScheduledAnnotation=true LoadBalancerIPMode=true MemoryManager=true
		PodIndexLabel=true RetryGenerateName=true SizeMemoryBackedVolumes=true StatefulSetAutoDeletePVC=true
		StrictCostEnforcementForVAP=true StrictCostEnforcementForWebhooks=true StructuredAuthorizationConfiguration=true`,
	33: `AnyVolumeDataSource=true BtreeWatchCache=true CSIMigrationPortworx=true HonorPVReclaimPolicy=true
		JobBackoffLimitPerIndex=true JobSuccessPolicy=true ServiceTrafficDistribution=true SidecarContainers=true
		TopologyAwareHints=true WatchFromStorageWithoutResourceVersion=false`,
	34: `APIServerTracing=true AnonymousAuthConfigurableEndpoints=true AuthorizeNodeWithSelectors=true AuthorizeWithSelectors=true
		ConsistentListFromCache=true JobPodReplacementPolicy=true OrderedNamespaceDeletion=true PodLifecycleSleepAction=true
		PodLifecycleSleepActionAllowZero=true ProbeHostPodSecurityStandards=true RelaxedDNSSearchValidation=true
		ResilientWatchCacheInitialization=true SchedulerQueueingHints=true StreamingCollectionEncodingToJSON=true
		StreamingCollectionEncodingToProtobuf=true StructuredAuthenticationConfiguration=true`,
}
