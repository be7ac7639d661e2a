package racegate

import (
	"cmp"
	"go/ast"
	"go/build"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/repofile"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// Git has no earlier version of a file that it ignores, such as a generated CRD, so the base gets that of the working tree. This file
// decides whether the change may have affected such a file.

// generatorSources returns the changed files that may be the input or the code of a generator. linked holds a suite's own folders.
func (c *change) generatorSources(linked []string) (sources []string) {
	for _, file := range c.files {
		if c.mayFeedGenerator(file, linked) {
			sources = append(sources, file)
		}
	}
	return sources
}

func (c *change) mayFeedGenerator(file string, linked []string) bool {
	switch {
	case source.IsTest(file), repofile.IsMarkdown(file):
		return false
	case !isGoFile(file):
		return true
	case isVendored(file): // go.mod changes with it
		return false
	}
	before, _ := os.ReadFile(c.placeIn(c.base, file)) // a missing file declares nothing
	after, _ := os.ReadFile(file)
	clause, _, _ := source.Header(after) // the build reports a syntax error
	isOtherProgram := clause == "main" && !slices.Contains(linked, filepath.Dir(file))
	if isOtherProgram && len(c.lines[file]) > 0 {
		return true
	}
	return !slices.Equal(schemaOf(before), schemaOf(after))
}

// schemaOf returns the tokens of a Go file from which the generators of Kubernetes work: its markers, such as
// "+kubebuilder:default=1", and the types that can be serialized. Functions and other comments are no part of it.
func schemaOf(text []byte) (words []string) {
	if len(text) == 0 {
		return nil
	}
	positions := token.NewFileSet()
	syntax, err := goparse.File(positions, "", text)
	if err != nil {
		return []string{string(text)}
	}
	types := serializedTypes(syntax)
	var tokens scanner.Scanner
	tokens.Init(positions.File(syntax.Pos()), text, nil, scanner.ScanComments)
	for at, kind, literal := tokens.Scan(); kind != token.EOF; at, kind, literal = tokens.Scan() {
		isInType := slices.ContainsFunc(types, func(t *ast.TypeSpec) bool { return t.Pos() <= at && at < t.End() })
		switch {
		case kind == token.COMMENT:
			words = append(words, markersIn(literal)...)
		case isInType && kind != token.SEMICOLON:
			words = append(words, cmp.Or(literal, kind.String()))
		}
	}
	return words
}

// markersIn returns the lines of a comment that address a generator.
func markersIn(comment string) (markers []string) {
	for line := range strings.Lines(comment) {
		line = strings.TrimSpace(strings.TrimLeft(line, "/* \t"))
		if strings.HasPrefix(line, "+") || strings.HasPrefix(line, "go:generate") {
			markers = append(markers, line)
		}
	}
	return markers
}

// serializedTypes returns a file's structs whose fields have JSON tags. If there is one, it adds the types that are no structs, because
// those fields may have them.
func serializedTypes(file *ast.File) []*ast.TypeSpec {
	var tagged, others []*ast.TypeSpec
	for _, decl := range file.Decls {
		for _, spec := range source.Specs[*ast.TypeSpec](decl, token.TYPE) {
			structure, isStruct := spec.Type.(*ast.StructType)
			if !isStruct {
				others = append(others, spec)
			} else if slices.ContainsFunc(structure.Fields.List, hasJSONTag) {
				tagged = append(tagged, spec)
			}
		}
	}
	if len(tagged) == 0 {
		return nil
	}
	return append(tagged, others...)
}

// hasJSONTag reports whether a field may be part of a Kubernetes object. Other tags, such as env, serve no generator of schemas.
func hasJSONTag(f *ast.Field) bool {
	if f.Tag == nil {
		return false
	}
	tag, _ := strconv.Unquote(f.Tag.Value) // the file has parsed
	_, hasTag := reflect.StructTag(tag).Lookup("json")
	return hasTag
}

// ignoredInBuild returns the files that git ignores, and that the packages in some folders compile or embed.
func (c *change) ignoredInBuild(linked []string) (ignored []string) {
	for _, folder := range slices.DeleteFunc(slices.Clone(linked), isVendored) {
		files := source.Package(folder)
		p, _ := build.ImportDir(folder, 0) // even after an error, p has what could be read
		for _, pattern := range slices.Concat(p.EmbedPatterns, p.TestEmbedPatterns, p.XTestEmbedPatterns) {
			for _, match := range matchesIn(folder, strings.TrimPrefix(pattern, "all:")) {
				files = append(files, filesBelow(match)...)
			}
		}
		ignored = append(ignored, slices.DeleteFunc(files, func(file string) bool { return !c.base.Ignores(file) || !isRegular(file) })...)
	}
	return ignored
}

// matchesIn returns the paths that a pattern matches, starting from a folder whose own name is no pattern.
func matchesIn(folder, pattern string) []string {
	literal := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace(folder)
	matches, _ := filepath.Glob(filepath.Join(literal, pattern)) // a malformed pattern matches nothing
	return matches
}
