# The tests of Go's standard library that pass with stock Go, but do not apply to the patched runtime: outside the simulation,
# or inside it as a suite. TestGoConformance runs all others. A * matches any text.

- reason: The patches add fields to the runtime's structure of a goroutine.
  outside:
    runtime: [TestSizeof]

- reason: The address of a UDP packet escapes to the heap, because the hook for in-memory sockets could keep it.
  outside:
    net: [TestAllocs]

- reason: A goroutine allocates its counters at its first loops over maps.
  inside:
    internal/runtime/maps: [TestTombstoneGrow]

- reason: The standard library's finalizers and cleanups do not run, because their number depends on the garbage collector.
  inside:
    internal/poll: [TestSplicePipePool]
    internal/sync: [TestConcurrentCache]
    net/http: [TestTransportGCRequest, TestTransportPersistConnContextLeakMaxConnsPerHost, TestTransportPersistConnLeakNeverIdle]
    runtime: [TestCleanup*, TestDeferKeepAlive, TestEmptySlice, TestEmptyString, TestFinalizer*, TestPinnerLeakPanics,
      TestPinnerPinKeepsAliveAndReleases, TestReadMetricsCleanups, TestReadMetricsCumulative, TestReadMetricsFinalizers,
      TestStackGrowth, TestUserArenaClearsPointerBits, TestUserArenaLiveness]
    runtime/pprof: [TestGoroutineCounts, TestGoroutineProfileConcurrency, TestGoroutineProfileIssue74090]
    sync: [TestIssue40999, TestOnceXGC, TestPoolGC, TestPoolRelease]

- reason: One goroutine runs at a time, and computing takes no virtual time. A loop that waits for another goroutine or for a timer
    without blocking does not end.
  inside:
    net: [TestPipe]
    os: [TestPipeIOCloseRace, TestRootConcurrentClose]
    runtime: [TestDebugCall*, TestGoroutineParallelism*, TestParallelRWMutexReaders, TestPreemption, TestPreemptionAfterSyscall,
      TestPreemptionGC, TestStopTheWorldDeadlock, TestTimerFairness*]
    runtime/pprof: [TestAtomicLoadStore64, TestGoroutineProfileCoro, TestGoroutineProfileLabelRace]
    time: [TestAfterFuncStarvation]

- reason: A transfer through a pipe takes no virtual time, so an endless one between two goroutines never reaches its deadline.
  inside:
    os: [TestVariousDeadlines]

- reason: The test computes for a real duration, or compares the virtual clock with the runtime's own, which is real.
  inside:
    runtime: [TestCPUMetricsSleep, TestCPUStats, TestGcLastTime, TestMutexWaitTimeMetric, TestPeriodicGC,
      TestReadMetricsConsistency]
    runtime/pprof: [TestCPUProfile, TestCPUProfileInlining, TestCPUProfileLabel, TestCPUProfileMultithread*,
      TestCPUProfileRecursion, TestLabelRace, TestLabelSystemstack, TestMathBigDivide, TestMorestack, TestTimeVDSO]
    testing: [TestBRun, TestBenchmarkBLoop, TestBenchmarkBLoopAllocs, TestTempDirInBenchmark]

- reason: The test can compute for longer than the limit after which a run counts as stuck.
  inside:
    runtime: [TestMemmoveOverflow]

- reason: The test waits for a goroutine, a semaphore or a note of the runtime itself, which belongs to no bubble.
  inside:
    runtime: [TestGetgThreadSwitch, TestProfBuf*, TestSPWrite, TestScavenger, TestSchedLocalQueueEmpty, TestSemaHandoff,
      TestWeakToStrongMarkTermination]

- reason: The virtual clock does not wait for a thread that the test starts outside Go's scheduler, so the test times out on a busy machine.
  inside:
    runtime: [TestNewOSProc0]

- reason: A goroutine that blocks in a system call keeps the turn, so no other goroutine can end its wait.
  inside:
    net: [TestCopyFromTTY]
    os: [TestCloseWithBlockingRead*, TestFifoEOF, TestNewFileBlock, TestSpliceFile]
    runtime: [TestSignalM]

- reason: rand.Seed has no effect, whatever GODEBUG says, because the run's seed decides.
  inside:
    math/rand: [TestSeedNop]

- reason: There is no DNS, and a Resolver's own Dial is not called. Only localhost and plain addresses resolve.
  inside:
    net: [TestCVE202133195, TestDNSConfigNoReload, TestDNSErrorUnwrap, TestDNSPacketSize, TestDNSTimeout, TestDNSTrustAD,
      TestErrorForOriginalNameWhenSearching, TestGoLookupIPWithResolverConfig, TestIgnoreLameReferrals, TestLongDNSNames,
      TestLookupIPAddrConcurrentCallsForNetworks, TestLookupIPAddrPreservesContextValues, TestLookupNetIPPreservesZone,
      TestLookupTorOnion, TestLookupWithIP, TestNullMX, TestPTRandNonPTR, TestResolveIPAddr, TestResolveTCPAddr, TestResolveUDPAddr, TestResolverDialFunc, TestRetryTimeout,
      TestRootNS, TestRotate, TestSingleRequestLookup, TestStrictErrorsLookup*, TestTXTRecordTwoStrings, TestUpdateResolvConf]
    net/http: [TestTransportEventTrace, TestTransportEventTraceRealDNS, TestTransportEventTrace_NoHooks, TestTransportIDNA,
      TestTransportMaxIdleConns]

- reason: Package net orders SRV records with the runtime's internal random numbers, which in a run only seed maps.
  inside:
    net: [TestDNSSRVUniformity, TestWeighting]

- reason: Dial and Accept return no *net.TCPConn or *net.UnixConn, because libraries such as gRPC would then ask for a file descriptor.
  inside:
    net: [TestBuffers_WriteTo, TestCloseError, TestCloseRead, TestCloseUnblocksRead, TestEndlessWrite, TestNotTemporaryRead,
      TestReadTimeoutUnblocksRead]
    net/http: [TestClientWriteShutdown, TestHijackAfterCloseNotifier, TestInvalidChunkedBodies, TestReaderFromTooLong,
      TestServerHijackGets*, TestTransportRequestWriteRoundTrip]

- reason: An in-memory socket has no file descriptor and no options, and a dial makes no system call that a hook could observe.
  inside:
    net: [TestDialContext, TestDialContextCancelRace, TestDialTimeout, TestDialerControl*, TestDialerKeepAlive, TestFileCloseRace,
      TestFileConn, TestFileFdBlocks, TestFileListener, TestFilePacketConn, TestListenConfigControl, TestMultiPathTCP, TestRawConn*,
      TestSendfile, TestSendfileParts, TestSendfileSeeked, TestSendfileWithExactLimit, TestSendfileWithLimitLargerThanFile, TestSplice,
      TestTCPConnKeepAliveConfig*, TestUDPConnSpecificMethods, TestUnixConnSpecificMethods]
    net/http: [TestLinuxSendfile]
    os: [TestGetPollFDAndNetwork, TestSendFile]

- reason: The in-memory network has one IPv4 address. It does not tell address families apart, and checks addresses less strictly than
    Linux.
  inside:
    net: [TestDialAddrError, TestDialError, TestDialParallelSpuriousConnection, TestDialerDualStackFDLeak, TestDialerLocalAddr,
      TestDualStack*Listener, TestInterfaceAddrs, TestInterfaceUnicastAddrs, TestListenError, TestListenIPv6WildcardAddr,
      TestProtocolDialError, TestProtocolListenError, TestTCPListener, TestUDPListener, TestUnixgramWrite, TestWriteToUDP]

- reason: The network unixpacket is not simulated. A unixgram socket has no file and no automatic name. A Unix socket has no file
    descriptor, and no local name from a Dialer.
  inside:
    net: [TestCloseWrite, TestConnAndListener, TestConnClose, TestListenerClose, TestReadUnixgramWithUnnamedSocket,
      TestUnix*ConnLocalAndRemoteNames, TestUnixAndUnixpacketServer, TestUnixAutobindClose, TestUnixUnlink, TestUnixgramAutobind,
      TestUnixgramLinuxAbstractLongName, TestUnixgramServer, TestZeroByteRead]

- reason: An in-memory listener has no deadline, and neither has the write of a datagram.
  inside:
    net: [TestAcceptTimeout*, TestTCPListenerSpecificMethods, TestUnixListenerSpecificMethods, TestWriteToTimeout]

- reason: The profile of leaked goroutines leaves out those that wait for a channel of a bubble.
  inside:
    runtime/pprof: [TestGoroutineLeakProfileConcurrency]

- reason: The header of a stack names the goroutine's bubble, so the test waits forever for the header that it expects.
  inside:
    runtime/pprof: [TestBlockMutexProfileInlineExpansion, TestBlockProfile, TestMutexProfile, TestMutexProfileRateAdjust,
      TestProfileRecordNullPadding, TestProfilerStackDepth]

- reason: Every goroutine has the profiler labels of its run.
  inside:
    runtime/pprof: [TestDo, TestSetGoroutineLabels]

- reason: The flight recorder runs outside the bubble, so its window follows real time and not the clock of the test.
  inside:
    runtime/trace: [TestFlightRecorder*, TestSubscribers]

- reason: The test builds its own testing.T values, whose states the simulation takes for those of real tests.
  inside:
    testing: [TestTRun]

- reason: The test ends without waiting for its subtests, so in this order of goroutines no test has reported that it ran.
  inside:
    testing: [TestConcurrentRun]

- reason: As in any bubble, a time has no monotonic reading.
  inside:
    time: [TestHasMonotonicClock]
