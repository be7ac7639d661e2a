// Package userfile names and finds files in the user's repository.
//
// Messages and printed commands name a file by its path from the working directory: see Relative. A code host names it by
// its path from the root of the git repository: see InRepository. The user may name a folder through a symbolic link,
// which CheckFolder, RealPath and WalkDir follow. Normalize undoes what editors and git do to the encoding of a text.
package userfile
