// Package diskcache knows the layout of vmreplay's folder in the user's cache directory, measures it, and keeps
// it within a size limit. It removes only what vmreplay can make again, and nothing that a process holds.
//
// The files that need not outlive a command are in that command's Scratch.
//
// # Reuse and space
//
// A program is reused while its source files, modules, binding, patches, build flags and Go version are the same.
//
// The base of diff or of an upgrade shares its unchanged packages with the working tree, because an overlay shows its
// files to the compiler at the working tree's paths. It is compiled in a temporary folder instead if it selects another
// Go toolchain, vendors other modules, has C or assembly of its own, or calls runtime.Caller(0). In the last case its
// program is not reused either, because it may read files beside its source.
//
// The cache keeps the full output of the latest 100 commands. vmreplay removes unused entries to have 512 MiB free
// before a build, and 64 MiB before it saves a finding. If a build or a report still cannot be written, the command
// exits with 2, and an existing report is kept. A finding that cannot be saved is still printed.
package diskcache
