package suite

// ginkgoFocusExitCode is the exit code with which Ginkgo fails a suite whose source focuses on some specs, although they pass.
const ginkgoFocusExitCode = 197

// FailsForFocus reports whether Ginkgo has failed the run because of FIt, FDescribe or another focus in the source.
func (r *SuiteResult) FailsForFocus() bool { return r.ExitCode == ginkgoFocusExitCode }
