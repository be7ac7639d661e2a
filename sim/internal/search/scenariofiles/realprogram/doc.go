// Package realprogram makes another product's checkout a real neighbour in any scenario, as --real NAME=DIR asks for.
//
// Open discovers the program of the checkout, with its kinds and the objects that its pack installs. A Rewriter then edits each
// scenario while it is loaded, so that the program is a controller with "tree: NAME". That is also how a user writes a
// scenario for the real program, and how a finding is saved. Such a file does not load without the checkout, so a real program
// never becomes a fake again.
package realprogram
