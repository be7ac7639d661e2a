// Package servecmd has the flags and the output of vmreplay serve.
package servecmd
