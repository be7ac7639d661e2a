package session

// OrdinaryResults are the results of one go test command outside the simulation.
type OrdinaryResults struct {
	// Run and Skip are the values of those flags.
	Run, Skip string
	FailFast  bool
	Failed    bool
	// Packages holds the results by import path, if the user's command has started go test.
	Packages map[string]*PackageResult
}

// A PackageResult is what go test has printed about one package.
type PackageResult struct {
	Passed, Panicked bool
	// Failed and Skipped name tests. go test names the latter only with -v or -json.
	Failed, Skipped []string
}
