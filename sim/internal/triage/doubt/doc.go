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
// Every rule reads the steps of a run and the path through the code. None reads the text of a message.
package doubt
