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
// # Differences from kube-apiserver
//
// Package conformance compares the two servers and lists the differences. In addition:
//
//   - Admission policies and webhooks run. The built-in admission plugins are those in
//     pluginselection.go, DefaultTolerationSeconds, NamespaceLifecycle, PodTopologyLabels and
//     ResourceQuota. TaintNodesByCondition is missing.
//   - The ServiceAccount plugin is optional, checks only pods that name an account, and mounts no
//     token.
//   - Every request is allowed, unless Options.RBAC is set. Aggregated ClusterRoles then grant the
//     rules that they select, but the stored objects do not show those rules.
//   - Clients get warnings about the objects that they write, but not about deprecated API
//     versions.
//   - The schema of a custom resource (package crd) is enforced on requests if a CRD was given, but
//     not on what fakes write.
//   - Field managers are tracked from an object's first server-side apply. Earlier ownership is
//     reconstructed from the object's history.
//   - In a run, a watch ends only when one side closes it: timeoutSeconds is ignored.
//
// The controllers of kube-controller-manager are in package cluster.
package apiserver
