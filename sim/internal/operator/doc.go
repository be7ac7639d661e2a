// Package operator holds what vmreplay is told about the user's operator: the user's answers in vmreplay.yaml (Answer), and
// what a pack knows about its product (Profile). The subfolders learn the rest from the repository and from runs that others
// make: how to start the operator, what it needs, and which of its code ran.
//
//   - source lists and parses the operator's Go files for all other packages, and divides them into blocks.
//   - discover finds the program, the installation, the CRDs and the samples in a repository.
//   - isolation decides which of the user's files and variables the operator's process may see.
//   - fakes replaces functions of the operator with the user's Go code.
//   - coverage measures which reconcile code ran, and maps a change to functions and blocks.
//   - revision reads other revisions of the git repository.
//   - bundle reads and writes an archive of the built operator, for machines that have no checkout.
//   - bugreport extracts log lines, panics and objects from a bug report.
//   - logmatch finds the call in the source that wrote a reported log line.
//
// For example, a repository has a main package in cmd, a kustomization in config/default and a sample of the kind Database.
// Package discover returns an Operator: the program, the arguments and roles that the kustomization gives it, the CRD, and
// the sample. The controller also reads a Secret that no file has. Only a run shows that, so history/setup runs the
// operator and adds what is missing. When the Database is ready and the search has begun, package coverage reports which
// blocks of the reconcile code have run, and which conditions guard the others.
package operator
