// Package clock is the kind of fault that changes what the clock shows. The test binary sets the clock: see package testbinary.
package clock
