// Package realserver lets a world use a real kube-apiserver in place of the simulated one.
//
// A Plane is a kube-apiserver with its etcd. A ServerAPI implements simulator.API on a Plane: it sends the writes of the fakes
// and of the timeline, and forwards the requests that the engine grants. It learns the state from etcd's history,
// because only that history orders the writes of all kinds.
package realtime
