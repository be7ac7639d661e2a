// Package search searches for the orders of events that break a story: it plays
// the story with faults, groups the failures by their cause, shrinks
// one failure of each cause and writes it as a scenario that replays without the
// search.
//
// A Search begins with the written order, and with many faults of one sort together: all that a cache
// hears of a kind comes late, or writes fail at first. They tell whether one of them would matter. Then it
// goes from the small to the large: every single fault at its decisions, writes that keep failing, pairs of
// single faults, schedules of PCT, random ones. What the single faults cover decides on the first pairs: see Lead.
// What it finds depends on the story, the variant, the seed and the budget, and
// not on how many runs go on side by side or on how long they take: schedules are
// numbered before they are played, and outcomes are taken in that order.
//
// A Player plays one schedule after the other in this process. A Pool has several
// processes that do so, because client-go draws from math/rand, which has one
// source per process. A Team is for the controllers of a source tree, which run in
// child processes. A Runner plays with any of them.
//
// The package knows sim and what is below it. It knows nothing of the command
// line.
package search
