// Package tried keeps what earlier searches have tried, so that the next search with a time limit continues there.
//
// A TrialLedger orders the trials, and a MemoryFolder stores it without a lock. The search of suites adds its known races to the two, in
// suite/races/memory. The search of scenarios has a ScenarioMemory.
//
// A memory only orders the work: a lost or damaged one costs time, and never changes a verdict.
package tried
