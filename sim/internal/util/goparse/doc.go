// Package goparse is the one way in which vmreplay parses the Go source of users and of their libraries.
//
// That source may be written for a newer Go than the one that has built vmreplay, so a file that does not parse here may
// compile all the same. The package then returns a FileError, and a caller whose verdict depends on the file must report
// that error and not leave it to the compiler.
//
// Each function returns a tree even with an error. The tree then holds what the parser could read.
//
// # Files with newer syntax
//
// A file with newer syntax affects the commands as follows:
//
//   - try and diff have no verdict if the operator is built from the file. The coverage lacks the file, and a finding
//     still fails the command.
//   - diff also has no verdict if the file has changed, or if its package has or imports changed code. The same holds
//     for an edited test file.
//   - reproduce has no verdict, unless it reproduces the report.
//   - run, explore and gate warn when the operator is built. Their verdicts come from the checks, but a search gets no
//     guidance from the file.
//   - test takes its verdicts from the tests, but an explanation may lack a variable or a line of the file.
//   - A fake of a function in such a file fails the build.
package goparse
