package hostfile

// The simulation needs the processes and signals of Unix. This error explains the others that Windows gives.
var _ = vmreplay_does_not_support_Windows_so_use_WSL
