// Package util has no code. Its subfolders are helpers that know nothing about operators, runs or findings.
//
// For example, when init adds a key to the user's vmreplay.yaml, yamledit keeps the file's comments, and generated tells
// a file that the user has edited from one that is only outdated. A helper belongs here if another program could use it
// unchanged.
//
//   - abridge joins and shortens lists for messages.
//   - buildid identifies the content of an executable.
//   - diskcache manages vmreplay's cache folder, and the temporary folder of a command.
//   - envdigest lets the shards of a run compare variables without publishing their values.
//   - filelock locks files and folders against other processes.
//   - frozen remembers what has been computed from an OpenAPI schema.
//   - generated keeps a file up to date until the user edits it.
//   - goparse parses Go source, which may be written for a newer Go than the one that has built the program.
//   - jsonconv converts quickly between decoded JSON and the Go types of Kubernetes.
//   - keyvalue reads lists of key=value, such as an environment.
//   - layout holds the tests of the repository's structure.
//   - mask keeps secrets out of what a program prints and writes.
//   - memo is a cache that evicts the entries that were not used recently.
//   - migrate rewrites the keywords of earlier releases as a file is read.
//   - nearest suggests the valid word for a misspelled one.
//   - night tells a test whether the nightly tests are to run.
//   - proctree ends or stops a process together with its descendants.
//   - protobuf converts the bodies of the Kubernetes API between JSON and protobuf.
//   - quietstart keeps the garbage collector from running during initialization.
//   - shellword quotes a word for a shell.
//   - singlerun tells caches that no later run will use them.
//   - testfiles creates files and folders for tests.
//   - textfit measures, cuts and wraps text for a terminal.
//   - userfile names and finds files in the user's repository.
//   - verdict records what a command has planned and found, and decides its exit code.
//   - wholefile replaces a file whole or not at all.
//   - wildcard matches patterns with "*".
//   - yamledit changes a YAML document and keeps its comments.
package util
