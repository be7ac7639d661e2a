package planning

// RivalsPerFault is of how many parallel tests one gets faults. The others are quick, so that many of them pass while one test is late.
const RivalsPerFault = 4
