// Package inputs finds the objects that an operator reads in a run, and proposes other states for them. It runs nothing:
// package histories tries the proposals.
//
// Suppose that an operator lists the Deployments with the label tier=batch, and creates a Task of another project.
//
//   - Needs sees that the list is empty, and proposes a Deployment with that label.
//   - Inputs returns the Task, and the Deployment once it is supplied.
//   - Changes proposes replicas: 0 for the Deployment, because the operator's source selects the field Replicas.
//   - Statuses proposes the condition Failed for the Task, because the source compares its conditions with TaskFailed.
//   - Results proposes a ready Task with a status.logSecret, because the source selects that field.
//   - Relabellings proposes that the Deployment loses its label.
//   - Departures proposes a second container for the Deployment, if the source selects the field Containers.
//
// docs/concepts/inputs.md describes the method.
package inputs
