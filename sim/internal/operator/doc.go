// Package operator has no code. The packages in its folder learn about the user's operator from its repository
// and from runs that others make: how to start the operator, what it needs, and which of its code ran.
//
// For example, a repository has a main package in cmd, a kustomization in config/default and a sample of the
// kind Database. The controller reads a Secret that the sample names, and then asks the database for its health.
//
//  1. discover reads the files and returns an Operator: the program, the arguments and roles that the
//     kustomization gives it, the CRD, and the sample.
//  2. plan builds the program. isolation decides which of the user's files and variables the process may see.
//  3. In the first run, the controller stops because the Secret does not exist. diagnose finds the failed
//     request in the trace, and adds a Secret to the sample.
//  4. In the next run, nothing answers the health request. replies reads the Go type into which the controller
//     decodes the answer, and proposes an answer that means healthy.
//  5. The Database becomes ready, and the search can begin. coverage reports which blocks of the reconcile code
//     have run, and which conditions guard the others.
//
// The loop that makes these runs and keeps the proposals that help is in subject/prepare.
//
// If the user has a bug report, logmatch finds the call in the source that wrote a reported log line. reads
// lists all that the operator asked for in a run, and answers holds what the user supplies. source
// parses the operator's Go files for all of these packages.
package operator
