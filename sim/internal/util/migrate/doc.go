// Package migrate gives the files of earlier releases their current meaning as they are read. No other package spells an
// old keyword or name.
//
//   - Keywords renames the fields of a parsed scenario or project file. Both parsers call it, syntax.Scope.Open and
//     yamledit.Parse. To rename a keyword, add a row to renamedKeywords.
//   - A Translator replaces old controller types, kinds and fixtures, and adds fields that objects did not need. Those
//     depend on the catalog, so the loader asks where it resolves a name. The table is names.yaml.
//
// Two things cannot be rewritten. An ID is a digest, so the searches still compute the old ones. And a saved race may need
// the runtime to behave as it did, so racefile keeps the defaults of mapOrder, fastPaths and kubernetes.
//
// The tests of compat open the files that each release has written.
package migrate
