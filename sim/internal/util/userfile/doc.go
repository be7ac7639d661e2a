// Package userfile names, reads and writes files in the user's repository.
//
// Messages and printed commands name a file by its path from the working directory: see Relative. A code host names it by
// its path from the root of the git repository: see InRepository. The user may name a folder through a symbolic link,
// which CheckFolder, RealPath and WalkDir follow.
//
// WriteGenerated keeps a file up to date until the user edits it. For example, vmreplay init rewrites
// scenarios/gear-created.yaml each time. Once the user has changed a line of the file, its checksum no longer matches,
// and init leaves the file alone.
package userfile
