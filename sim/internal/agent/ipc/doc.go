// Package ipc carries the messages of package protocol between the coordinator and a bubble: as Frames over a pair of pipes for
// a child process, and over channels within one process.
package ipc
