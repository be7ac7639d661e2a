// Package compat checks that the files which a release wrote keep their meaning.
//
// Each release has a folder under fixtures/releases, with archives of such files. One test opens them all, and the scripts
// in testdata replay some. docs/contributing/compatibility.md describes the promise, and how to add a release.
//
// # Moving to a newer Kubernetes
//
// The server has the code of Kubernetes 1.37. The values 1.34 to 1.37 are released for --kubernetes, for kubernetes in
// vmreplay.yaml, and in saved races, so each must stay valid. Raising newestMinor in cluster/apiserver/kubeversion is therefore not
// enough:
//
//   - oldestMinor is newestMinor - 3. With the code of 1.38, Parse would refuse 1.34, and with it every race that was saved
//     on that version.
//   - The zero Version is the newest, and scenarios, try and serve have no other. Their server would change, and with it
//     the runs of saved findings.
//   - Emulation sets the versioned gates and the version for CEL and admission, and hides kinds that were introduced later.
//     A 1.37 suite would still get what 1.38 has changed without a gate.
//
// Move in this order. Steps 1 and 2 change no behaviour, so do them while the code is still that of 1.37.
//
//  1. Fix the oldest version. Make oldestMinor the constant 34, and add a test that Parse accepts each released value.
//     Kubernetes allows only three earlier versions, but EffectiveVersion.Validate enforces that, and cluster/apiserver/emulation does not
//     call it. The gates accept any version.
//  2. Separate the default from the newest. Scenarios, try, serve and a suite that names no version stay on 1.37, and enter
//     that emulation.Release as suites do. The constants in apiserver/internal/catalog, sim/internal/cluster/apiserver/openapi and
//     cluster/kubenode follow the release, and 1.37 keeps reporting v1.37.2. A race file without a version already means
//     1.37, through minorOfUnversionedFiles.
//  3. Update the modules, in the root and in hack/envtest, and raise newestMinor.
//  4. List what the new code can no longer emulate. Kubernetes deletes a gate, and the code of its old value, three releases
//     after it has locked the gate. For 1.34 on the code of 1.38, these are gates that 1.35 has locked. Compare the gates of
//     both releases, and their kinds: servedIn hides later kinds, and cannot bring back a deleted one.
//  5. Compare with real servers. Run the conformance tests against 1.38, and sim/cmd/vmreplay/internal/conformance/emulation_test.go against 1.34
//     and 1.37. Restore each old behaviour that a saved finding depends on, in sim/internal/cluster/apiserver and by
//     emulation.Current(). Add each other difference to "What emulation cannot undo" in docs/reference/cluster.md.
//  6. Run the tests of this package, and those of the built-in scenarios, without changing what they expect.
//
// Each later release repeats steps 3 to 6, so the range only grows, and the oldest versions become less exact. A value is
// never refused, and never silently means another version. One choice does change: a suite whose binaries or go.mod name
// 1.38 runs on 1.37 today, as its summary says, and will then get 1.38. docs/upgrading.md must say so, and that --kubernetes
// 1.37 keeps the old server.
package compat
