// Package util has no code. Its subfolders are helpers that know nothing about operators, runs or findings.
//
// For example, when init adds a key to the user's vmreplay.yaml, yamledit keeps the file's comments, and generated tells
// a file that the user has edited from one that is only outdated. A helper belongs here if another program could use it
// unchanged.
//
//   - abridge shortens lists for messages.
//   - compat checks that what a release published keeps working.
//   - diskcache manages vmreplay's cache folder, and the temporary folder of a command.
//   - filelock locks files and folders against other processes.
//   - frozen remembers what has been computed from an OpenAPI schema.
//   - generated keeps a file up to date until the user edits it.
//   - goparse parses Go source, which may be written for a newer Go than the one that has built the program.
//   - jsonconv converts quickly between decoded JSON and the Go types of Kubernetes.
//   - jsonobj reads, copies, patches and compares objects that are decoded JSON.
//   - keyvalue reads lists of key=value, such as an environment.
//   - layout holds the tests of the repository's structure.
//   - mask keeps secrets out of what a program prints and writes.
//   - night tells a test whether the nightly tests are to run.
//   - proctree ends or stops a process together with its descendants.
//   - protobuf converts the bodies of the Kubernetes API between JSON and protobuf.
//   - quietstart keeps the garbage collector from running during initialization.
//   - singlerun tells caches that no later run will use them.
//   - userfile names and finds files in the user's repository.
//   - wildcard matches patterns with "*".
//   - yamledit changes a YAML document and keeps its comments.
package util
