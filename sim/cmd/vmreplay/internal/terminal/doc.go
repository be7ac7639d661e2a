// Package terminal draws progress and source lines on a terminal, and writes plain lines where there is none.
package terminal
