// Package repeat runs a failed suite again to explain its failures. Control runs with other latencies show whether timing
// matters, and a recorded repetition gives package explain the operations. No repetition changes the verdict.
package repeat
