// Package helm renders a chart with Helm's engine, without a cluster or the network. It works around templates that fail
// with the chart's default values, and replaces what a chart generates at random or computes for a Secret.
package helm
