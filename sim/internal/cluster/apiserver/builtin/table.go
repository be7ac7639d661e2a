package builtin

import (
	"k8s.io/apiextensions-apiserver/pkg/registry/customresourcedefinition"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-aggregator/pkg/registry/apiservice"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingadmissionpolicy"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingadmissionpolicybinding"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingwebhookconfiguration"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingadmissionpolicy"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingadmissionpolicybinding"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingwebhookconfiguration"
	"k8s.io/kubernetes/pkg/registry/apps/controllerrevision"
	"k8s.io/kubernetes/pkg/registry/apps/daemonset"
	"k8s.io/kubernetes/pkg/registry/apps/deployment"
	"k8s.io/kubernetes/pkg/registry/apps/replicaset"
	"k8s.io/kubernetes/pkg/registry/apps/statefulset"
	"k8s.io/kubernetes/pkg/registry/autoscaling/horizontalpodautoscaler"
	"k8s.io/kubernetes/pkg/registry/batch/cronjob"
	"k8s.io/kubernetes/pkg/registry/batch/job"
	"k8s.io/kubernetes/pkg/registry/certificates/certificates"
	"k8s.io/kubernetes/pkg/registry/certificates/clustertrustbundle"
	"k8s.io/kubernetes/pkg/registry/certificates/podcertificaterequest"
	"k8s.io/kubernetes/pkg/registry/coordination/lease"
	"k8s.io/kubernetes/pkg/registry/core/configmap"
	"k8s.io/kubernetes/pkg/registry/core/endpoint"
	"k8s.io/kubernetes/pkg/registry/core/event"
	"k8s.io/kubernetes/pkg/registry/core/limitrange"
	"k8s.io/kubernetes/pkg/registry/core/namespace"
	"k8s.io/kubernetes/pkg/registry/core/node"
	"k8s.io/kubernetes/pkg/registry/core/persistentvolume"
	"k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim"
	"k8s.io/kubernetes/pkg/registry/core/pod"
	"k8s.io/kubernetes/pkg/registry/core/podtemplate"
	"k8s.io/kubernetes/pkg/registry/core/replicationcontroller"
	"k8s.io/kubernetes/pkg/registry/core/resourcequota"
	"k8s.io/kubernetes/pkg/registry/core/secret"
	"k8s.io/kubernetes/pkg/registry/core/service"
	"k8s.io/kubernetes/pkg/registry/core/serviceaccount"
	"k8s.io/kubernetes/pkg/registry/discovery/endpointslice"
	"k8s.io/kubernetes/pkg/registry/flowcontrol/flowschema"
	"k8s.io/kubernetes/pkg/registry/flowcontrol/prioritylevelconfiguration"
	"k8s.io/kubernetes/pkg/registry/networking/ingress"
	"k8s.io/kubernetes/pkg/registry/networking/ingressclass"
	"k8s.io/kubernetes/pkg/registry/networking/ipaddress"
	"k8s.io/kubernetes/pkg/registry/networking/networkpolicy"
	"k8s.io/kubernetes/pkg/registry/networking/servicecidr"
	"k8s.io/kubernetes/pkg/registry/node/runtimeclass"
	"k8s.io/kubernetes/pkg/registry/policy/poddisruptionbudget"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"
	"k8s.io/kubernetes/pkg/registry/resource/deviceclass"
	"k8s.io/kubernetes/pkg/registry/resource/devicetaintrule"
	"k8s.io/kubernetes/pkg/registry/resource/resourceclaim"
	"k8s.io/kubernetes/pkg/registry/resource/resourceclaimtemplate"
	"k8s.io/kubernetes/pkg/registry/resource/resourceslice"
	"k8s.io/kubernetes/pkg/registry/scheduling/priorityclass"
	"k8s.io/kubernetes/pkg/registry/storage/csidriver"
	"k8s.io/kubernetes/pkg/registry/storage/csinode"
	"k8s.io/kubernetes/pkg/registry/storage/csistoragecapacity"
	"k8s.io/kubernetes/pkg/registry/storage/storageclass"
	"k8s.io/kubernetes/pkg/registry/storage/volumeattachment"
	"k8s.io/kubernetes/pkg/registry/storage/volumeattributesclass"
	"k8s.io/kubernetes/pkg/registry/storagemigration/storagemigration"
	"k8s.io/utils/clock"

	// Each of these packages adds the kinds and defaults of one API group to the scheme.
	_ "k8s.io/kubernetes/pkg/apis/admissionregistration/install"
	_ "k8s.io/kubernetes/pkg/apis/apps/install"
	_ "k8s.io/kubernetes/pkg/apis/authentication/install"
	_ "k8s.io/kubernetes/pkg/apis/authorization/install"
	_ "k8s.io/kubernetes/pkg/apis/autoscaling/install"
	_ "k8s.io/kubernetes/pkg/apis/batch/install"
	_ "k8s.io/kubernetes/pkg/apis/certificates/install"
	_ "k8s.io/kubernetes/pkg/apis/coordination/install"
	_ "k8s.io/kubernetes/pkg/apis/core/install"
	_ "k8s.io/kubernetes/pkg/apis/discovery/install"
	_ "k8s.io/kubernetes/pkg/apis/events/install"
	_ "k8s.io/kubernetes/pkg/apis/flowcontrol/install"
	_ "k8s.io/kubernetes/pkg/apis/networking/install"
	_ "k8s.io/kubernetes/pkg/apis/node/install"
	_ "k8s.io/kubernetes/pkg/apis/policy/install"
	_ "k8s.io/kubernetes/pkg/apis/rbac/install"
	_ "k8s.io/kubernetes/pkg/apis/resource/install"
	_ "k8s.io/kubernetes/pkg/apis/scheduling/install"
	_ "k8s.io/kubernetes/pkg/apis/storage/install"
	_ "k8s.io/kubernetes/pkg/apis/storagemigration/install"
)

// table holds the strategies of each built-in kind by resource. Served resources that it does not
// list (bindings, reviews) are not stored.
var table = map[schema.GroupResource]strategies{
	{Resource: "configmaps"}:             {main: configmap.Strategy},
	{Resource: "endpoints"}:              {main: endpoint.Strategy},
	{Resource: "events"}:                 {main: event.Strategy},
	{Resource: "limitranges"}:            {main: limitrange.Strategy},
	{Resource: "namespaces"}:             {main: namespace.Strategy, subresources: subresources{"status": namespace.StatusStrategy, "finalize": namespace.FinalizeStrategy}, returnsDeleted: true},
	{Resource: "nodes"}:                  {main: node.Strategy, subresources: subresources{"status": node.StatusStrategy}},
	{Resource: "persistentvolumeclaims"}: {main: persistentvolumeclaim.Strategy, subresources: subresources{"status": persistentvolumeclaim.StatusStrategy}, returnsDeleted: true},
	{Resource: "persistentvolumes"}:      {main: persistentvolume.Strategy, subresources: subresources{"status": persistentvolume.StatusStrategy}, returnsDeleted: true},
	{Resource: "pods"}:                   {main: pod.Strategy, subresources: subresources{"status": pod.StatusStrategy, "ephemeralcontainers": pod.EphemeralContainersStrategy, "resize": pod.ResizeStrategy}, returnsDeleted: true},
	{Resource: "podtemplates"}:           {main: podtemplate.Strategy, returnsDeleted: true},
	{Resource: "replicationcontrollers"}: {main: replicationcontroller.Strategy, subresources: subresources{"status": replicationcontroller.StatusStrategy}},
	{Resource: "resourcequotas"}:         {main: resourcequota.Strategy, subresources: subresources{"status": resourcequota.StatusStrategy}, returnsDeleted: true},
	{Resource: "secrets"}:                {main: secret.Strategy},
	{Resource: "serviceaccounts"}:        {main: serviceaccount.Strategy, returnsDeleted: true},
	{Resource: "services"}:               {main: service.Strategy, subresources: subresources{"status": service.StatusStrategy}, returnsDeleted: true, allocate: allocate},
	{Group: "admissionregistration.k8s.io", Resource: "mutatingadmissionpolicies"}:         {main: mutatingadmissionpolicy.NewStrategy(nil, nil)},
	{Group: "admissionregistration.k8s.io", Resource: "mutatingadmissionpolicybindings"}:   {main: mutatingadmissionpolicybinding.NewStrategy(nil, nil, anyKind)},
	{Group: "admissionregistration.k8s.io", Resource: "mutatingwebhookconfigurations"}:     {main: mutatingwebhookconfiguration.Strategy},
	{Group: "admissionregistration.k8s.io", Resource: "validatingadmissionpolicies"}:       {main: validatingadmissionpolicy.NewStrategy(nil, nil), subresources: subresources{"status": validatingadmissionpolicy.NewStatusStrategy(validatingadmissionpolicy.NewStrategy(nil, nil))}},
	{Group: "admissionregistration.k8s.io", Resource: "validatingadmissionpolicybindings"}: {main: validatingadmissionpolicybinding.NewStrategy(nil, nil, anyKind)},
	{Group: "admissionregistration.k8s.io", Resource: "validatingwebhookconfigurations"}:   {main: validatingwebhookconfiguration.Strategy},
	{Group: "apiextensions.k8s.io", Resource: "customresourcedefinitions"}:                 {main: customresourcedefinition.NewStrategy(Scheme), subresources: subresources{"status": customresourcedefinition.NewStatusStrategy(Scheme)}},
	{Group: "apiregistration.k8s.io", Resource: "apiservices"}:                             {main: apiservice.NewStrategy(Scheme), subresources: subresources{"status": apiservice.NewStatusStrategy(Scheme)}},
	{Group: "apps", Resource: "controllerrevisions"}:                                       {main: controllerrevision.Strategy},
	{Group: "apps", Resource: "daemonsets"}:                                                {main: daemonset.Strategy, subresources: subresources{"status": daemonset.StatusStrategy}},
	{Group: "apps", Resource: "deployments"}:                                               {main: deployment.Strategy, subresources: subresources{"status": deployment.StatusStrategy}},
	{Group: "apps", Resource: "replicasets"}:                                               {main: replicaset.Strategy, subresources: subresources{"status": replicaset.StatusStrategy}},
	{Group: "apps", Resource: "statefulsets"}:                                              {main: statefulset.Strategy, subresources: subresources{"status": statefulset.StatusStrategy}},
	{Group: "autoscaling", Resource: "horizontalpodautoscalers"}:                           {main: horizontalpodautoscaler.Strategy, subresources: subresources{"status": horizontalpodautoscaler.StatusStrategy}},
	{Group: "batch", Resource: "cronjobs"}:                                                 {main: cronjob.Strategy, subresources: subresources{"status": cronjob.StatusStrategy}},
	{Group: "batch", Resource: "jobs"}:                                                     {main: job.Strategy, subresources: subresources{"status": job.StatusStrategy}},
	{Group: "certificates.k8s.io", Resource: "certificatesigningrequests"}:                 {main: certificates.Strategy, subresources: subresources{"status": certificates.StatusStrategy, "approval": certificates.ApprovalStrategy}},
	{Group: "certificates.k8s.io", Resource: "clustertrustbundles"}:                        {main: clustertrustbundle.Strategy},
	{Group: "certificates.k8s.io", Resource: "podcertificaterequests"}:                     {main: podcertificaterequest.NewStrategy(), subresources: subresources{"status": podcertificaterequest.NewStatusStrategy(podcertificaterequest.NewStrategy(), Allow{}, clock.RealClock{})}},
	{Group: "coordination.k8s.io", Resource: "leases"}:                                     {main: lease.Strategy},
	{Group: "discovery.k8s.io", Resource: "endpointslices"}:                                {main: endpointslice.Strategy},
	{Group: "flowcontrol.apiserver.k8s.io", Resource: "flowschemas"}:                       {main: flowschema.Strategy, subresources: subresources{"status": flowschema.StatusStrategy}},
	{Group: "flowcontrol.apiserver.k8s.io", Resource: "prioritylevelconfigurations"}:       {main: prioritylevelconfiguration.Strategy, subresources: subresources{"status": prioritylevelconfiguration.StatusStrategy}},
	{Group: "networking.k8s.io", Resource: "ingressclasses"}:                               {main: ingressclass.Strategy},
	{Group: "networking.k8s.io", Resource: "ingresses"}:                                    {main: ingress.Strategy, subresources: subresources{"status": ingress.StatusStrategy}},
	{Group: "networking.k8s.io", Resource: "ipaddresses"}:                                  {main: ipaddress.Strategy},
	{Group: "networking.k8s.io", Resource: "networkpolicies"}:                              {main: networkpolicy.Strategy},
	{Group: "networking.k8s.io", Resource: "servicecidrs"}:                                 {main: servicecidr.Strategy, subresources: subresources{"status": servicecidr.StatusStrategy}},
	{Group: "node.k8s.io", Resource: "runtimeclasses"}:                                     {main: runtimeclass.Strategy},
	{Group: "policy", Resource: "poddisruptionbudgets"}:                                    {main: poddisruptionbudget.Strategy, subresources: subresources{"status": poddisruptionbudget.StatusStrategy}},
	{Group: "rbac.authorization.k8s.io", Resource: "clusterrolebindings"}:                  {main: clusterrolebinding.Strategy},
	{Group: "rbac.authorization.k8s.io", Resource: "clusterroles"}:                         {main: clusterrole.Strategy},
	{Group: "rbac.authorization.k8s.io", Resource: "rolebindings"}:                         {main: rolebinding.Strategy},
	{Group: "rbac.authorization.k8s.io", Resource: "roles"}:                                {main: role.Strategy},
	{Group: "resource.k8s.io", Resource: "deviceclasses"}:                                  {main: deviceclass.Strategy, returnsDeleted: true},
	{Group: "resource.k8s.io", Resource: "devicetaintrules"}:                               {main: devicetaintrule.Strategy, subresources: subresources{"status": devicetaintrule.StatusStrategy}},
	{Group: "resource.k8s.io", Resource: "resourceclaims"}:                                 {main: resourceclaim.NewStrategy(anyNamespace{}, nil), subresources: subresources{"status": resourceclaim.NewStatusStrategy(resourceclaim.NewStrategy(anyNamespace{}, Allow{}))}, returnsDeleted: true},
	{Group: "resource.k8s.io", Resource: "resourceclaimtemplates"}:                         {main: resourceclaimtemplate.NewStrategy(anyNamespace{}), returnsDeleted: true},
	{Group: "resource.k8s.io", Resource: "resourceslices"}:                                 {main: resourceslice.Strategy, returnsDeleted: true},
	{Group: "scheduling.k8s.io", Resource: "priorityclasses"}:                              {main: priorityclass.Strategy},
	{Group: "storage.k8s.io", Resource: "csidrivers"}:                                      {main: csidriver.Strategy, returnsDeleted: true},
	{Group: "storage.k8s.io", Resource: "csinodes"}:                                        {main: csinode.Strategy, subresources: subresources{"status": csinode.StatusStrategy}, returnsDeleted: true},
	{Group: "storage.k8s.io", Resource: "csistoragecapacities"}:                            {main: csistoragecapacity.Strategy},
	{Group: "storage.k8s.io", Resource: "storageclasses"}:                                  {main: storageclass.Strategy, returnsDeleted: true},
	{Group: "storage.k8s.io", Resource: "volumeattachments"}:                               {main: volumeattachment.Strategy, subresources: subresources{"status": volumeattachment.StatusStrategy}, returnsDeleted: true},
	{Group: "storage.k8s.io", Resource: "volumeattributesclasses"}:                         {main: volumeattributesclass.Strategy, returnsDeleted: true},
	{Group: "storagemigration.k8s.io", Resource: "storageversionmigrations"}:               {main: storagemigration.Strategy, subresources: subresources{"status": storagemigration.StatusStrategy}},
}
