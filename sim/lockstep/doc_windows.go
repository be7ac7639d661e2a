package lockstep

// The simulation needs the processes and signals of Unix. This error precedes the others that Windows would give.
var _ = vmreplay_does_not_support_Windows_so_use_WSL
