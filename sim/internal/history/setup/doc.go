// Package setup gets an operator running from nothing but its repository.
//
// The OperatorUnderTest starts with what package discover has found. Suppose that the repository has a sample of the kind
// Backup, which refers to a Secret, and that the operator exits unless it gets --bucket. The Chooser runs the creation
// of the sample, and gives the run a guess.Score: admitted, no failed check, ready, statements reached. It then searches:
//
//  1. The proposer derives needs from the run. The operator exits and names the flag, so each value is a candidate.
//  2. Package guess probes the candidates, and keeps the first with a better score. The operator now starts.
//  3. The Repairer adds what is certain and needs no comparison: a placeholder for the Secret.
//  4. A webhook rejects the Backup, and mentions a key that the operator's source looks up. The repository's own Secrets
//     are the next candidates, and then the placeholder with that key. A candidate that only reveals another need, such
//     as a URL as the key's value, begins a chain that must pay off as a whole.
//  5. If nothing gets the Backup admitted, the next sample of the kind has its turn.
//  6. The operator calls a storage service, which does not answer. The Chooser tries the replies that the operator's
//     source suggests, and Stubs proposes a block of vmreplay.yaml to the user.
//
// Variables, files and subcommands are guessed in the same way, from what the run has read. The user's answers in
// vmreplay.yaml apply before any guess, and package ask asks for another if a sample stays blocked.
//
// Each kind has a budget of steps, so the search ends, and ends in the same way on every machine. The flag, the Secret
// and the reply are recorded in Guesses, so that a finding can say which of them it depends on. Chooser.Store writes
// them to GuessesFile, from which later commands start. Permissions decides whether all these runs enforce the
// installation's roles.
//
// All that is one task of the loop. The Loader turns each candidate into a loop.World, through the files in the
// RunFolder. A Loaded then runs the cases of the loop on the built operator. In a sharded search, the Memory shares the
// results.
//
// # Subfolders
//
//   - diagnose reads a run: how far the operator got, what it read, and what it lacked.
//   - guess searches among the candidates for what is lacking.
//   - supply proposes objects for the reads that got nothing, and other states for the rest.
//   - replies proposes what an application would answer.
//   - ask turns a blocked sample into a question.
//   - doubt decides whether a failure may be due to a guess, or to what the simulation lacks.
//
// # What is guessed
//
// proposer.needs has the order. A guess stays only if the run gets further.
//
//   - The operator exits and names a flag: a value from the repository or the flag's declaration, but no path.
//   - It exits before it lists anything: the subcommands that its source declares, those in its output first.
//   - It still exits: one boolean flag more, because another mode may not need what the default lacks.
//   - It fails after it has read an unset variable: a value from the repository's manifests or from the variable's name.
//   - It fails after it has looked for a file: the repository's file with the most similar path, or a minimal content.
//   - An object is missing: the candidates for supply.Prerequisites. A healthy sample gets an optional object only if the
//     object leads to clearly more code, because every later run pays for the object.
//   - An error mentions a type of Secret, a key or a label: the repository's Secrets and ConfigMaps, then a placeholder.
//   - Pods cannot be scheduled together: more nodes, each in its own topology domain.
//   - The operator creates a pod that is not always restarted: such pods succeed, like those of a Job.
//   - Nobody sets the status of a child, or removes a finalizer: a neighbour in place of the absent controller.
//   - An accompanying object is invalid or gets the sample rejected: the sample without that object.
//
// A kind that is not served gets the CRD from the repository or a dependency, or one derived from its Go type. The CRD is
// withdrawn if the sample becomes ready without the kind and not with it, because the operator then only probes for the
// kind. A kind with neither a file nor a Go type leads to a question.
//
// A new rule needs a documented mechanism, a defect of vmreplay, or two unrelated operators. Otherwise package ask
// should ask for the input.
//
// # Limits
//
//   - A neighbour creates no objects, so a Certificate gets no Secret.
//   - A finalizer's owner is found by its name in the source. If another program builds that name by concatenation,
//     the finalizer is taken for the operator's own.
//
// # Choices and modes
//
// Baselines depend on the sample and the installation, so try replaces its first choice only for a clear gain, and
// never overrides the user's.
//
// try tries up to six modes. Switches with names such as dry, disable or debug are not tried, because their failures
// may be intended.
package setup
