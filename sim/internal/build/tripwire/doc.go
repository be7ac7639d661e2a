// Package tripwire finds out whether a run of a patched program would be the same with fewer patches.
//
// Two versions of a program behave alike until one executes a statement that the other lacks. A Comparer finds the places at
// which that can first happen, and the builder puts a tripwire at each. A run that trips no wire is a run of both versions.
// Other changes, such as that of a type, take effect without any changed statement, so they count as Global.
//
// The blocks of statement coverage cannot serve here. They leave out the initialization of packages, the shutdown, and any
// process that crashes. A tripwire writes to a memory-mapped file instead, which outlasts the process.
package tripwire
