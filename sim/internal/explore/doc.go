// Package explore searches scenario files for faults. It adds to package search what a command needs: worker processes,
// journals for --resume, saved findings and the baseline.
//
// For "vmreplay explore gear.yaml", a Session loads the file as a Start, and runs one Query for it. The search plays
// schedules such as "the response to the second create is lost", and the Session saves each one that fails a check. The
// Strategy of --vary also searches copies of the file with other histories, through a Derivation. Package campaign uses
// the same Session for generated scenarios, and receives the findings itself, through Query.Found.
//
// The subfolders also work on scenario files: replay runs them as they are, and reproduce steers a search towards a bug
// report.
package explore
