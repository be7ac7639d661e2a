// Package suitetest holds the tests that run the command on the envtest suites of fixtures/examples/suite. With an empty build
// cache, they compile controller-runtime with the patched runtime. That takes minutes, so they cannot share go test's limit
// of ten minutes for a package with the other tests of the command.
//
// The tests of broken patches use the stubs in testdata/stubbed instead.
package suitetest
