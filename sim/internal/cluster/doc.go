// Package cluster (an implementation detail of vmreplay) starts the fakes of a run: simulated cluster components that
// run alongside the controllers under test. In Go names a fake is called a Fake. The subpackages hold the fakes that
// every cluster has, and the caller can supply more. To add one, write a package based on package fakekit and list its
// definition in Fakes. State with implemented.ByFake which fields it implements, so that a scenario with any other
// field gets a warning.
package cluster
