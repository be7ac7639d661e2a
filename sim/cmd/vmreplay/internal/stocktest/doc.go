// Package stocktest lets stock go test judge vmreplay test, on small packages that it generates from a seed.
//
// A package has Go tests, subtests, examples, fuzz seeds, a TestMain and perhaps Ginkgo's specs. One of those may fail, if a
// file, a folder, a variable or a constant says so. Each module of such packages runs plainly, from the cache after an edit,
// in shards, and behind a pipe. In every mode, stock go test first runs with the same flags, and vmreplay must:
//
//   - fail each package that stock go test fails, and pass each other one;
//   - run every test that stock go test runs in a passing package;
//   - count only tests that have run and passed. Each test writes its own name to a log, which is the evidence.
//
// The tests of machineTemplates use the real machine, as with a deadline on a started program, or a signal. Stock go test judges
// all of them in one package, and one module of each night has one of them in each package.
//
// The night's seeds depend on the date, and the name of each subtest has its seed. To repeat one module, or to run more of them:
//
//	VMREPLAY_NIGHT=1 go test ./sim/cmd/vmreplay/internal/stocktest -run Many -first 107 -modules 1
//
// With -keep and an absolute folder, the modules stay there. Otherwise the module of an even seed is below /dev/shm, which the
// result cache treats differently, so keep such a module below /dev/shm too.
package stocktest
