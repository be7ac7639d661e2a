// Package workloads finds the container that runs a program among Deployments and StatefulSets, and derives its pod: the
// arguments, the environment and the mounted files.
package workloads
