// Package files writes the reports that one command requests with --report. Each file is written atomically. The package
// knows every report format, but not how results are produced.
package files
