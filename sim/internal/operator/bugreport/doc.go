// Package bugreport extracts log lines, panics and Kubernetes objects from a bug report: the Markdown of an
// issue, or other text files. It replaces credentials with dummy values, and neither executes nor fetches
// anything that a report mentions.
//
// Suppose that an issue has some prose, a code block with the manifest of a Secret whose password is
// "s3cr3t-pw", and a code block with this line:
//
//	E0102 15:04:05.000000 1 db.go:42] "Login failed" err="bad password s3cr3t-pw"
//
// ReportFiles.Report removes the Markdown, joins lines that a terminal has wrapped, and drops the prose. The Secret goes
// into BugReport.Manifests; an object with a status, a UID or a resource version would go into BugReport.Dump.
// The log line becomes a LogLine with the Level "error", the Caller "db.go:42" and the Message "Login failed".
// Redaction comes last, because a Secret may follow the line that quotes it: the password becomes a dummy
// such as "redacted1" wherever it occurs.
//
// Package logmatch then finds the code that logs each LogLine.
//
// # Limits
//
// The input may be up to 1 GiB. At most 2,000 distinct lines and 4 MiB of objects are kept. Of those lines, the search
// prefers the last warnings and errors.
package bugreport
