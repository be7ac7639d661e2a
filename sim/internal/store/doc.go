// Package store has no code. Its subfolders keep what outlasts a command or travels between machines.
//
// For example, a CI job builds an operator once, and packs it as a bundle. Four other jobs each search a part of it, and
// append their results to a journal of package shard. Package revision reads the release that the operator is upgraded
// from, and diskcache limits the size of the built programs in the user's cache.
package store
