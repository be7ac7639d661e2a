// Package doubt decides whether a failure may be due to what the simulation lacks or guesses.
//
// Suppose that an operator updates a Service, asks its database whether all members are up, and only then updates a
// StatefulSet. No stub answers for the database.
//
//  1. Assess examines the run that only creates the sample. The sample never becomes ready and a call goes unanswered,
//     so the Reference has an Obstacle. The sample is not healthy.
//  2. A history finds that an edit does not reach the StatefulSet. With an answer, the operator might have made that
//     update, so Reference.Judge returns what the finding needs, and how the user can provide it.
//  3. Another history finds that an edit does not reach the Service. The function that writes the Service has returned
//     before the call, so the answer cannot matter. That failure is not doubtful.
//
// # Health
//
// A sample is healthy if the operator converges after its creation, its pods can be scheduled, and no missing or guessed
// answer keeps it waiting. An unhealthy sample still gets histories and faults, and the kinds that never come to a steady
// state are left out of comparisons. A sample is stalled if the operator keeps failing, or reports a problem in the status,
// before it has written another object or called another system. Such a sample gets a question, and no histories or faults.
//
// # Rules
//
// Every rule reads the steps of a run and the path through the code. None reads the text of a message. A failure is
// doubtful if:
//   - it follows a call that nothing answers, or the sample keeps waiting after a guessed answer;
//   - the operator keeps changing the sample's objects even without faults;
//   - the operator does not converge while a pod cannot be scheduled;
//   - an edit is ignored, but the sample never becomes ready, so the operator may be holding the edit back;
//   - no control run, with other latencies and another seed, has the failure;
//   - its schedule has several faults, and the search ends before it can repeat and shrink that schedule; or
//   - an oracle has an excuse for it, such as the description of a field.
//
// Some failures stand although a call got no real answer:
//   - The operator's roles deny a request, or the operator creates a child of an object that is being deleted.
//   - The operator panics. A panic is doubtful only within a second after a guessed answer with which the sample is not
//     healthy, or after a status that the history has written. Both may lack a field that the real ones always have.
//   - The failure happens before the first such call.
//   - A restart corrects the state, and only other reconcilers than the marked one make such calls.
//   - The function that writes the wrong child returns before the call, and writes no other child. This rule does not
//     cover workloads, their volumes or the data of ConfigMaps and Secrets, because an operator may rightly hold those back
//     until its application answers.
//
// A doubt that the user can settle with an input, such as a stub, leaves the command without a verdict: see Doubt.LacksInput.
//
// The user's own scenarios state what counts as wrong, so they have no Reference, and only BackOff applies to them.
//
// # Limits
//
// A failure that is not doubtful may still be intended or false. No rule judges whether a generated input that the API
// server admits makes sense, or what a controller that does not run would have done.
package doubt
