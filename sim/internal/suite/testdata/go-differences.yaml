- reason: finalizers
  inside:
    runtime: [TestFinalizerRegisterABI, TestCleanup, TestCleanupMultiple, TestCleanupZeroSizedStruct, TestCleanupAfterFinalizer, TestCleanupInteriorPointer, TestCleanupStop, TestCleanupStopMultiple, TestCleanupStopinterleavedMultiple, TestCleanupStopAfterCleanupRuns, TestCleanupPointerEqualsArg, TestCleanupLost, TestCleanupUnreachablePointer, TestCleanupUnreachableClosure, TestReadMetricsCumulative, TestReadMetricsCleanups, TestReadMetricsFinalizers, TestFinalizerType, TestFinalizerInterfaceBig, TestFinalizerZeroSizedStruct, TestEmptySlice, TestEmptyString, TestFinalizerOnGlobal, TestDeferKeepAlive, TestPinnerPinKeepsAliveAndReleases, TestStackGrowth]
    runtime/pprof: [TestGoroutineCounts, TestGoroutineProfileConcurrency, TestGoroutineProfileIssue74090]
    sync: [TestIssue40999, TestOnceXGC, TestPoolGC, TestPoolRelease]
    internal/sync: [TestConcurrentCache]
    net/http: [TestTransportGCRequest]
- reason: x
  inside:
    runtime: [TestDebugCall*, TestSignalM, TestUserArenaLiveness, TestUserArenaClearsPointerBits, TestPreemption, TestPreemptionGC, TestGoroutineParallelism*, TestStopTheWorldDeadlock]
  outside:
    runtime: [TestSizeof]
