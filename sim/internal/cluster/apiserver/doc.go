// Package apiserver is the simulated kube-apiserver. It stores Kubernetes objects and serves API
// requests as the real server does, but is single-threaded and uses no socket, goroutine or wall
// clock.
//
// Storage is lossless: an object is the map that its JSON decodes to, so fields that no Go type
// knows survive. Each revision of an object is an immutable [Object], whose wire encoding and typed
// view are computed once, on demand. A write copies only the maps on the path to what it changes.
// Content is therefore shared between revisions and with the caller that supplied it, and must
// never be modified.
//
// The package depends on the engine's interfaces (clock, revisions, events, requests) and on
// Kubernetes' own code. It does not depend on processes, fakes or the scenario language.
//
// This package routes requests and commits writes. The packages under internal do the single steps:
//
//   - apipath and params parse a request, httpbody decodes and encodes bodies, and apireply words the errors.
//   - auth authenticates and authorizes, admit runs admission, and webhookclient calls webhooks.
//   - patches applies patches, ownership computes managedFields, and identity generates UIDs and names.
//   - catalog holds the served kinds, objectstore their objects, and etcdlimit limits an object's size.
//   - serverflags reads the flags of a suite's server, and jsonmap works on decoded JSON.
//   - outline separates a CRD from its schemas, and versioned converts built-in kinds between versions.
//
// # Differences from kube-apiserver
//
// Package conformance compares the two servers and lists the differences. In addition:
//
//   - Admission policies and webhooks run. The built-in admission plugins are those in
//     admit/plugins_selection.go, DefaultTolerationSeconds, NamespaceLifecycle, PodTopologyLabels and
//     ResourceQuota. TaintNodesByCondition is missing.
//   - The ServiceAccount plugin is optional, and checks only pods that name an account. Its token
//     volume is optional too, has a fixed name, and is added after the admission policies.
//   - Every request is allowed, unless Options.RBAC is set. Aggregated ClusterRoles then grant the
//     rules that they select, but the stored objects do not show those rules.
//   - Clients get warnings about the objects that they write, but not about deprecated API
//     versions.
//   - The schema of a custom resource (package crd) is enforced on requests if a CRD was given, but
//     not on what fakes write.
//   - In a run, a watch ends only when one side closes it: timeoutSeconds is ignored.
//
// The controllers of kube-controller-manager are in package cluster.
//
// # Smaller differences from kube-apiserver
//
// Every cluster starts with the default namespaces, PriorityClasses and roles, and the Service kubernetes. A custom
// resource stays in its stored version until it is next written, and a scenario's expressions see that version.
//
// Server-side apply works for every stored kind, including CRDs.
//
// Generated scenarios change three settings to be closer to a real cluster: kube-apiserver.replicas: 2,
// client-go.streamedLists: true and kube-apiserver.protobuf: true. The encoding can matter: only JSON has kind in a
// StatefulSet's claim templates.
//
//   - A server-side apply that changes the scale of a custom resource fails with 500, as on kube-apiserver 1.37.2.
//     Other releases were not compared.
//   - A Scale with no replicas has spec.replicas: 0, which a real server omits.
//   - If a CRD does not serve its storage version, objects are stored in its first served version.
//   - A write of a custom resource that changes nothing keeps its resourceVersion. A real server raises the version if
//     the stored object lacked a default.
//   - Only the server of a suite has /metrics and the OpenID paths. The list of paths at / omits the single health
//     checks.
//
// # The server of a suite
//
// Unknown fields and deprecated versions cause warnings, and
// TaintNodesByCondition runs unless controllers are faked. Unknown fields in a CRD itself cause a warning only with
// fieldValidation, and those in the metadata of a custom resource cause none.
//
//   - --runtime-config follows kube-apiserver's rules: the keys are api/all, api/ga, api/beta, api/alpha, GROUP/VERSION
//     and GROUP/VERSION/RESOURCE, and the most specific key wins. A disabled API keeps its objects. Some kinds also
//     need their feature gate.
//   - /metrics has only kubernetes_build_info, /metrics/slis only the check ping, and /readyz?verbose only "ok". The
//     keys of /openid/v1/jwks verify no token, because tokens are unsigned. An API that a real server lacks too is
//     named only for a failing test that has met it.
//   - etcd refuses a write above 1.5 MiB, or above its --max-request-bytes. Encryption and --storage-media-type do not
//     count.
//   - A watch can resume from any write of the last 75 seconds.
//   - The start fails on an unknown flag, admission plugin or feature gate, on contradictory flags, and on a missing or
//     malformed file. Whatever any release from 1.30 to 1.37 accepts passes. Of most configuration files, only the kind
//     is checked.
//   - An unavailable APIService breaks discovery. An ExternalName Service for localhost leads to the suite's own
//     listener.
//   - Servers on one etcd share their objects unless --etcd-prefix differs, and each has its own flags and connections.
//     An etcd on the DataDir of an earlier one has its objects until the suite empties that folder.
package apiserver
