// Package summary concludes a search: it gathers the findings, and says how far the user can trust their absence.
//
// A search without findings is no pass if, for example, no sample ever became ready. The summary then says "no verdict",
// names what blocked the operator, and lists the inputs that were guessed.
package pipeline
