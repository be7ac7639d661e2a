// Package scheduler fakes kube-scheduler. It binds pods to nodes, and parks unschedulable pods until an event may help. kube-
// scheduler's own plugins decide which nodes fit and which events help: those for cordons, taints, node affinity, host ports,
// resource requests, ReadWriteOncePod volumes, topology spread and pod (anti-)affinity.
//
// There is no scoring and no preemption: a pod goes to the first node by name that fits. The
// package imports no other fake.
package scheduler
