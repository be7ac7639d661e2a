// Package gotest implements vmreplay test by calling its stages in turn. Run makes a plain run, Search searches for races,
// and Replay replays one finding. See package suite for the stages.
package gotest
