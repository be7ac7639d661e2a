// Package runquery answers questions about runs that have ended: which operations a test has made, how two runs differ, and
// how their tests are related. It also has the matchers of operations, and the rules that give faults to them. It runs nothing.
package runquery
