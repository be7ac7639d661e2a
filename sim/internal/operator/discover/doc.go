// Package discover finds what it takes to run the operator of a repository: its program, the pod
// and objects that its installation creates, its CRDs, and a sample of each kind.
//
// Find reads the repository's files and its git history. It runs none of the repository's code,
// writes nothing and does not use the network. docs/reference/discovery.md has an overview of its choices.
//
// Where the files allow several choices, Find makes the most likely one. Modes, FlagValues, ProposeNames
// and OtherInstallations propose others, among which package setup decides by running the operator.
//
// Some missing prerequisites are visible only when the operator runs. Package diagnose finds them
// in a trace and calls the methods of Operator and Sample that add them.
//
// # Packages
//
// This package assembles the Operator, and chooses its samples and the objects that they need. Its subfolders read the
// repository, and each imports only those above it:
//
//   - repofile walks and reads files.
//   - placeholders invents the values of variables, keys and certificates.
//   - commandline reads arguments and start scripts.
//   - buildfiles reads Dockerfiles and Makefiles.
//   - gocode reads the imports, flags and kinds that the Go source declares.
//   - objects parses and validates manifests.
//   - synthesis makes objects from schemas.
//   - helm renders charts.
//   - kustomize builds kustomizations.
//   - olm installs bundles.
//   - workloads derives the pod of a Deployment.
//   - locations scans the files, and classifies their paths.
//   - installations chooses among kustomizations, charts, manifests and bundles.
//
// # Program
//
// A program is built with the -tags of its build command, and with the -ldflags -X of its Dockerfile's go build. The
// tags timetzdata, netgo and osusergo would compile every dependency again, so they are left out unless a build
// constraint in the checkout names one. The time zones are still embedded. A value that a command computes, such as a
// date, is left out. If the tag of the installed image is a version, the version variable gets that tag.
//
// The program gets its container's arguments, environment and mounted ConfigMaps and Secrets, and the files that its
// Dockerfile copies. POD_NAME, POD_NAMESPACE, POD_IP, NODE_NAME and OPERATOR_NAMESPACE are set if they are absent.
// Leader election and metrics are turned off, and init containers do not run: a flag that names one of their files is
// left out until the user supplies the file.
//
// A mounted Secret has the run's own certificate in tls.crt, tls.key, ca.crt and ca.key. It has its other keys if the
// installation defines them as text; init then writes them into vmreplay.yaml.
//
// A run waits for a program that the operator starts for up to two minutes of CPU time. Relative paths start at the
// image's WORKDIR, and a folder also lists the files that this machine has there.
//
// If the container starts a shell script, discovery reads the script instead of running it. An argument that depends on
// a command or a condition is left out and reported as "missing".
//
// # Installation
//
// A chart needs its Chart.yaml. It gets its default values, even if the README's command sets others. What a chart
// generates at random is replaced by a fixed value, and a certificate or key by a valid one of the same algorithm.
// What it computes for a Secret, such as a hash, is replaced by a dummy of the same length.
// Remote bases and chart dependencies are not downloaded. Samples, objects that the API server rejects, and Helm's
// hooks are not installed, except pre-install and post-install hooks other than Jobs and Pods.
//
// Of an OLM bundle, the newest version is installed in its suggested namespace, or else in "operators". Its permissions
// and admission webhooks apply to all namespaces only if the bundle supports the install mode AllNamespaces, or lists
// none. Otherwise they apply to its own namespace, or, if it does not support that either, to "default" (and "watched" for
// MultiNamespace). The OperatorCondition is not installed.
//
// # Samples
//
// Samples never come from vendor or testdata. A kind of another project gets a sample only if the operator may write
// its status. --kind can also name a built-in kind, or one of another project whose CRD is in the repository. An
// operator without CRDs gets examples of built-in kinds that have a label or annotation whose domain appears in its
// code.
//
// The conversion webhook of a CRD from a Go dependency does not run.
//
// The other objects in a sample's file, and those that the sample names, are created with the sample. All lose their
// status and pause annotations, and a cron spec.schedule is set to every minute.
package discover
