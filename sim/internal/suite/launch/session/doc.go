// Package session is the folder that the processes of one vmreplay test share: the command itself, each go test that it
// stands in for, and the host of each test binary.
//
// Each process writes a record before it begins its work, and completes that record afterwards. The user's command may ignore
// every exit code, so package judge derives the verdict from those records.
package session
