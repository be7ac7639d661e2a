package wire

// ParallelResume is the point at which a parallel Go test resumes. A stall there counts from the return of the test's parent,
// and the test takes none of the slots of -test.parallel meanwhile. So it stands in for the wait behind other tests.
var ParallelResume = SyncPoint{Name: "resume in T.Parallel", N: 1}
