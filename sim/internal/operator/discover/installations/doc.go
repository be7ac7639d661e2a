// Package installations chooses the kustomization, chart, manifest or OLM bundle that installs a program.
package installations
