// Package rootcause explains a failing run by comparing it with a reference run of the same scenario, which
// is usually the run without faults.
//
// Suppose that a controller lists Pods in its cache, and creates one with a generated name if it finds
// none. A fault delays the watch event for the new Pod, so the next reconcile creates another. The package
// describes this failure at three levels:
//   - A Difference is the first write that only one of the runs makes, and what the controller's cache
//     lacked at that point: here "create Pod, number 2", without knowing "a Pod". It needs only the API
//     traffic.
//   - A Cause adds the failed check and, where that helps, the state of the affected work queue key. Its ID
//     groups failing runs, so every fault that leads to the second Pod in this way gives one finding.
//   - A Diagnosis also uses call stacks and the path of instrumented code. Its Mistake names what one
//     change of the code would fix: here the class "duplicates", the creating function and the kind Pod.
//     Its Mark is the source line to show.
//
// An Analyzer computes the first two, and Diagnose the third. Users' baseline files store the IDs of causes
// and mistakes, so the texts from which those IDs are computed must not change.
//
// Package search re-exports several types, such as Cause, Difference, Code, Mark and Diagnosis, so their
// exported fields and methods are public API.
package rootcause
