// Package prepare gets an operator running from nothing but its repository.
//
// The Subject starts with what package discover has found. Suppose that the repository has a sample of the kind
// Backup, and that the operator exits unless it gets --bucket:
//
//  1. The Chooser runs the creation of the sample. The operator exits and names the flag, so the Chooser tries values
//     until the operator starts.
//  2. The next run shows that the operator looks for a Secret which the repository lacks. The Repairer tries the run
//     with a synthesized Secret, and keeps the Secret because the Backup then gets further.
//  3. The operator calls a storage service, which does not answer. The Chooser tries the replies that the operator's
//     source suggests, and Stubs proposes a block of vmreplay.yaml to the user.
//  4. Permissions has decided to enforce the installation's roles in all these runs.
//
// The flag, the Secret and the reply are recorded in Guesses, so that a finding can say which of them it depends on.
// This package makes no run itself: package campaign implements its Runner and its Prober.
package prepare
