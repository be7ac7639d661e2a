// Package mask keeps secrets out of everything that vmreplay prints and writes.
//
// # Learning
//
// A process knows one set of secrets, and shares it with the other processes of its command. A value is a secret because of
// where it comes from. The API server reports each Secret that it is sent, a run of a suite the variables that it has used,
// and a source tree the variables that an operator takes from the shell. Names count only where no run can tell: in the
// command line, in the variables that nothing has read yet, and in the operator's pod.
//
// # Masking
//
// Standard output and standard error pass a Stream, and package wholefile passes each file through File, so a new writer
// needs no code. Only a writer that compresses its data or computes a checksum must call Text or File before that, and so must
// a function that wraps or cuts a text at its spaces. The lines of a value may be indented or joined, because what each line
// says is a secret too.
//
// A secret is also found in base64, in the escapes of JSON, YAML, HTML, Markdown, URLs and the shell, and where an ellipsis
// cuts it. Its stand-in needs no escape in any of those formats:
//
//	masked-API_TOKEN-variable   the value of a variable of the shell
//	masked-password-flag        the value of a flag
//	masked-secret               any other secret, in a report
//	masked-password-5d41402a    any other secret, in a scenario: the repository has it beside the word "password"
//
// Capitals after "masked" name the escapes of the value. Restore puts the values back when a file is read, so a saved
// finding replays. A Secret's value that no file of the repository has gets the stand-in of a variable such as
// VMREPLAY_VALUE_PASSWORD, unless it is MadeUp.
//
// # Ordinary values
//
// Replacing each "admin" or "true" would make a report unreadable, and would change its keys and verdicts. A value therefore
// stays if it is a boolean, a small number, a date, a path or an address of this machine, or if it names an object. So does a word
// that vmreplay's own executable or the path of a Go file has, except directly after the name of its credential, as in
// -password=admin. Package engine/secretdata hides the data of Secrets whatever the values.
package mask
