// Package mask keeps secrets out of everything that vmreplay prints and writes.
//
// # Learning
//
// A process knows one set of secrets, and shares it with the other processes of its command. Begin learns the variables
// and flags that look like credentials. The API server reports each Secret that it stores, and a source tree its pod.
//
// # Masking
//
// Standard output and standard error pass a Stream, and package wholefile passes each file through File, so a new writer
// needs no code. Only a writer that compresses its data or computes a checksum must call Text or File before that.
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
// Replacing each "admin" or "true" would make a report unreadable, and would change its keys and verdicts. An ordinary
// value is therefore masked only directly after the name of its credential, as in -password=admin. A value of a Secret
// that also names an object or a test is public. Package engine/secretdata hides the data of Secrets whatever the values.
package mask
