#!/bin/sh
# Runs a command whose timers, and those of its descendants, may fire up to 4 ms late; see PR_SET_TIMERSLACK in prctl(2).
# usage: hack/coarse-timers.sh COMMAND [ARGUMENT...]
#
# The runtime of a busy Go process wakes a monitor thread as often as every 20 microseconds, and the tests start thousands
# of such processes. In a virtual machine, those wake-ups take up to a tenth of the CPU time. Simulated runs do not
# notice the difference, because their time is virtual. Only Linux has the setting, and the command runs without it too.
{ echo 4000000 >/proc/self/timerslack_ns; } 2>/dev/null
exec "$@"
