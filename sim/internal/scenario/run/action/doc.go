// Package action is the model of histories: what a user, the cluster or the operator's process does with an object,
// and when. It runs nothing, and knows no oracle.
//
// For example, Sequence(Edit{changes}, Delete{}) is the History in which the user creates an object, edits it after the
// operator has converged, and then deletes it. History.Script translates the actions into timeline events for a Target,
// with one sentence for each action. Subject.Proposals returns the histories that apply to an object, and
// History.Smaller yields the candidates for shrinking.
//
// An Input is any other object that the operator reads. A history can supply one before the creation, and can make one
// arrive late, change, report a status, terminate or disappear. Package supply finds the inputs of a run.
//
// To add an action, call register in a file of its own, as action_delete.go does. Package delta describes the changes
// of fields.
package action
