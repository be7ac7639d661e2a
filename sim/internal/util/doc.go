// Package util has no code. Its subfolders are helpers that know nothing about operators, runs or findings.
//
// For example, when init adds a key to the user's vmreplay.yaml, yamledit keeps the file's comments, and generated tells
// a file that the user has edited from one that is only outdated. A helper belongs here if another program could use it
// unchanged.
package util
