package wire

// LastingOrphan has the name of a process that has outlived the program which has started it, and for which the suite's clock
// has stopped waiting.
const LastingOrphan RemarkKind = "lasting-orphan"
