// Package shrink finds the fewest tests, the fewest faults and the shortest delays with which a failure still occurs.
package shrink
