// Package standin provides the building blocks of fakes, the simulated cluster components: views
// (caches that can be as stale as an informer's), work queues with back-off, plans of writes, and
// timers.
//
// A fake runs inside the engine. It starts no goroutine, never blocks and never reads the real
// clock. Everything that it does is a decision at the engine's gate, with a name that a schedule
// can refer to. It reads only from its views, and each write is a separate decision, so it can lose
// the same races as the real component.
//
// The package depends on the engine's gate and the API server, and imports no fake.
package standin
