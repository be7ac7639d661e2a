// Package subject has no code. Its subfolders turn what discovery has found into an operator that runs.
//
// For example, discovery finds the sample Backup, but the operator also needs a Secret. Package prepare adds the Secret
// to the Subject and records it as a guess. Package guess decides which of the proposed guesses help. Package workspace
// writes the Subject's CRDs, installation and scenarios as files, from which every run starts, and saves those that the
// user wants to keep.
package subject
