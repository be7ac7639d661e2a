package wire

import "time"

// SampleInterval is the least real time between two samples.
const SampleInterval = 200 * time.Millisecond

// SampleFormat is a line of BinarySettings.SampleFile. Its values are:
//   - the test that has begun last, or "" before the first;
//   - the innermost function of the user's module on the stack that is running, or "";
//   - the function that this one calls, or "". Without a function of the module, it is the first function of the goroutine;
//   - the file and the line of that call in the module, or "" and 0.
//
// Both functions are "" while the binary waits for vmreplay or runs its code.
const SampleFormat = "%q %q %q %q %d\n"
