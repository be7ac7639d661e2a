// Package wholefile writes reports, findings and templates so that a failed write never leaves a partial file. Its errors
// name the path and the problem. It masks the secrets in each file.
package wholefile
