// Package layout has only tests. They read all source code, and check its layers, names and references to documents.
package layout
