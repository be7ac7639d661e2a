// Package repofile walks and reads the files of a repository, and splits their paths, names and Markdown pages into parts.
package repofile
