// Package buildfiles reads Dockerfiles and Makefiles: the flags with which they build a program, the files of its image,
// and what "make test" gives to the tests. It runs no command.
package buildfiles
