// Package kustomize builds a kustomization without the network.
package kustomize
