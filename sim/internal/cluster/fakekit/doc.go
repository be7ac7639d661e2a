// Package fakekit provides the building blocks of fakes, the simulated cluster components: views (caches that can be as stale
// as an informer's), work queues with back-off, plans (sequences of API writes), and timers.
//
// A fake runs inside the simulation engine. It starts no goroutine, never blocks and never reads
// the real clock. Everything that it does is a step that the engine schedules (a decision), with a
// name that a fault schedule can refer to. It reads only from its views, and each write is a
// separate step, so it can lose the same races as the real component.
//
// The package depends on the engine's scheduling interface (Gate) and the API server, and imports
// no fake.
//
// The work queues omit client-go's overall limit of ten retries per second.
package fakekit
