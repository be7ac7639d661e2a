// Package locations scans the files of a repository once, and tells from a file's path whether it holds an installation,
// a sample or a test.
package locations
