// Package wholefile (an implementation detail of vmreplay) writes reports, findings and templates so that a failed
// write never leaves a partial file. Its errors name the path and the problem. It imports no other package of this
// module.
package wholefile
