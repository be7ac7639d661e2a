// Package ask turns a sample that preparation could not get running into one question for the operator's author.
//
// Suppose that every reconcile fails with "open version.txt: no such file or directory", and that no guessed content
// helps. The Asker repeats the run with call stacks, and goes through the operator's reads. The error names one that got
// nothing, so the question is about that file: where the operator reads it, how the image gets it, and which entry of
// vmreplay.yaml supplies it. If no read is to blame, the question asks for arguments or for another sample.
//
// AnswerUsage is the other direction: it names the user's answers that no run has used.
//
// # Blocked kinds and answers
//
// A kind is blocked if the operator exits, rejects the sample, or leaves it unready while it reports an error or gets
// no real answer to a call. If the operator does no work at all for a kind, that kind gets no histories and no faults.
// init records no expected end state for a kind that is not healthy.
//
// A flag of the command overrides an answer. chartValues makes discovery prefer a chart to other installations. Every
// command that starts the operator gives it the answered arguments, variables and files. Saved scenarios have their own
// copies of the installation and the samples, so run init again after a change of any other answer, or of one for the file
// of an init container.
//
// # Limits
//
//   - Credentials in the operator's errors are replaced if they are in an answered Secret, or if a name such as
//     API_TOKEN marks them, unless they have fewer than four characters. Log lines in findings are not changed.
//   - A bundle has only the files that git tracks, so an answer for bundle must name no other.
//   - Inside a mounted volume, the key "from" copies only text files.
//   - A process that crashes reports no reads, and client-go's listers report none either. The question then relies on
//     the error and the source.
//   - Arguments and samples always count as used. A variable counts as used if the source names it, because some
//     libraries copy the whole environment.
package ask
