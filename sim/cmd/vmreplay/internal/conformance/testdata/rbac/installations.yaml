# Roles in the styles of real installations. Every ServiceAccount here is compared.

# kubebuilder: a ClusterRole, a Role for leader election, and metrics authentication.
{apiVersion: v1, kind: ServiceAccount, metadata: {name: manager, namespace: system}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: manager}
rules:
  - {apiGroups: [apps], resources: [deployments], verbs: [get, list, watch, create, update, patch]}
  - {apiGroups: [apps], resources: [deployments/status], verbs: [get]}
  - {apiGroups: [apps], resources: [deployments/finalizers], verbs: [update]}
  - {apiGroups: [""], resources: [services, configmaps], verbs: [list, watch, create, update, delete]}
  - {apiGroups: [""], resources: [pods/exec, pods/log], verbs: [get]}
  - {apiGroups: [monitoring.example.com], resources: [monitors], verbs: [get, create]}
  - {apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create]}
  - {apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create]}
  - {nonResourceURLs: [/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: manager}
subjects: [{kind: ServiceAccount, name: manager, namespace: system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: leader-election, namespace: system}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [named], verbs: [get, list, watch, update]}
  - {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: leader-election, namespace: system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: leader-election}
subjects: [{kind: ServiceAccount, name: manager}]
---
# A chart for one namespace, with wildcards, that creates roles for its workloads.
{apiVersion: v1, kind: ServiceAccount, metadata: {name: chart, namespace: system}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: chart, namespace: tenant}
rules:
  - {apiGroups: [batch], resources: ["*"], verbs: ["*"]}
  - {apiGroups: ["*"], resources: ["*/scale"], verbs: [get, patch]}
  - {apiGroups: ["*"], resources: [secrets], verbs: [get, patch]}
  - {apiGroups: [""], resources: [namespaces, nodes], verbs: [get, list]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [create, patch]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], resourceNames: [view], verbs: [bind]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: chart, namespace: tenant}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: chart}
subjects: [{kind: User, name: "system:serviceaccount:system:chart"}]
---
# Aggregation: an own role in two levels, and an extension of the default role edit.
{apiVersion: v1, kind: ServiceAccount, metadata: {name: aggregated, namespace: tenant}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: all-parts}
aggregationRule: {clusterRoleSelectors: [{matchLabels: {example.com/part: "true"}}]}
rules: [{apiGroups: [""], resources: [nodes], verbs: [delete]}] # aggregation replaces this rule
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: storage-parts, labels: {example.com/part: "true"}}
aggregationRule: {clusterRoleSelectors: [{matchExpressions: [{key: example.com/storage, operator: Exists}]}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: volumes, labels: {example.com/storage: ""}}
rules:
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, patch]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles, clusterrolebindings], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: monitors, labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}}
rules: [{apiGroups: [monitoring.example.com], resources: [monitors], verbs: [update, delete]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: all-parts}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: all-parts}
subjects: [{kind: Group, name: "system:serviceaccounts:tenant"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: admin, namespace: tenant}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: admin}
subjects: [{kind: ServiceAccount, name: aggregated, namespace: tenant}]
---
# A role manager that may escalate.
{apiVersion: v1, kind: ServiceAccount, metadata: {name: escalator, namespace: system}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: escalator}
rules: [{apiGroups: [rbac.authorization.k8s.io], resources: ["*"], verbs: [create, patch, escalate]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: escalator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: escalator}
subjects: [{kind: ServiceAccount, name: escalator, namespace: system}]
---
# Mistakes: a binding to a missing role, and one for the ServiceAccount in another namespace.
{apiVersion: v1, kind: ServiceAccount, metadata: {name: broken, namespace: system}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: missing-role}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: missing}
subjects: [{kind: ServiceAccount, name: broken, namespace: system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: other-namespace}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: broken, namespace: tenant}]
