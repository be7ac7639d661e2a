// Package newcmd writes the file of vmreplay new scenario: a skeleton, or a first scenario for the operator of a repository.
package newcmd
