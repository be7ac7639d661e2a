// Package upgrades tests whether the working tree can take over from an earlier revision of the operator.
//
// For example, release v1.2 sets up the sample, and the working tree's operator then replaces it. If the new operator
// changes a Deployment's pod template, every user's pods restart on the upgrade. Package upgrade recognizes such a
// hazard in a run. This package opens the earlier revision as a Base, chooses the moments of the takeovers, runs
// them, and passes the hazards to triage.
package pipeline
