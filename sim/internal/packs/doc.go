// Package packs lists the packs, the product plugins, that ship with this module. No other package
// imports all of them.
//
// Each of the subfolders kubevirt, ovn and deckhouse has one product's kinds, fakes and controller models. The folder
// internal has what they share, and what they know about their products' repositories. mutants plants mistakes in the models.
package packs
