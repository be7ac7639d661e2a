// Package classify says whose race a shrunk failure is: the controller's, the test's, or undecided.
//
// rules.go has the one list of rules, and the first rule that holds decides. The function of each rule names the evidence that it
// needs. The last rule applies the list of the failure's kind of fault, which makes most of the control runs.
//
// To add a rule, give it a row there, and a case in judgedCases of sim/cmd/vmreplay/internal/suitetest.
package classify
