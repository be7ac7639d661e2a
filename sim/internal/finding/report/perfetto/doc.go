// Package perfetto writes records as a trace in Chrome's JSON format, for ui.perfetto.dev and chrome://tracing. The trace has
// a process for each process of a run, and a thread for each informer and queue worker. Reconcile attempts, writes and watch
// deliveries are slices. Flow arrows lead from a write to its delivery, and on to the attempt that it triggered.
//
// Times are virtual, in microseconds.
package perfetto
