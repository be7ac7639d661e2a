// Package cluster starts the fakes of a run: simulated cluster components that run alongside the controllers under test. To
// add one, write a package based on package fakekit and list its definition in Fakes. State with implemented.ByFake which
// fields it implements, so that a scenario with any other field gets a warning.
//
// The subfolders are:
//
//   - apiserver is kube-apiserver, with its kinds, its CRDs and the versions of Kubernetes that it emulates.
//   - envtest stands in for the binaries of kube-apiserver and etcd that controller-runtime's envtest starts.
//   - kubelet, scheduler, garbage, podgc, nodes and volumes are the fakes that every cluster has.
//   - controllers runs the real controllers of kube-controller-manager.
//   - stages and statusfakes fake the controllers of other programs, as far as they write a status.
//   - fakekit has the building blocks of fakes, and clustertest their test harness.
//   - implemented holds the statements of what each fake and database implements.
//   - latency has the latencies of the components.
//   - ipam lets the fake of a CNI plug-in give pods their addresses, and kubenode builds Node objects as a kubelet reports
//     them.
//   - codec caches decoded objects for in-process clients, and queuemetrics switches off the metrics of their work queues.
//   - setting holds the types that package run shares with the fakes and the API server.
package cluster
