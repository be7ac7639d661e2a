// Package buildfiles reads Dockerfiles and Makefiles: the flags with which they build a program, the files of its image,
// and the rules of make. It runs no command.
package buildfiles
