// Package tracing records what a run executes and reads: functions, branches, statements, call stacks, the operations of work
// queues, variables, files and cached objects. The code that package instrument generates calls Ran, Take and Count.
package tracing
