// Package initcmd writes the files of vmreplay init: the project file, the scenarios and the workflow for CI.
package initcmd
