package goparse

import (
	"embed"
	"errors"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"os"
	"slices"
)

// OwnCode holds this package's Go files. They decide which files of an operator are instrumented, so its cache key covers them.
//
//go:embed *.go
var OwnCode embed.FS

// baseMode has AllErrors because the parser otherwise drops the whole tree after ten errors.
const baseMode = parser.SkipObjectResolution | parser.AllErrors

// File parses a file without its comments. The error is nil or a *FileError.
func File(positions *token.FileSet, name string, text []byte) (*ast.File, error) {
	return parse(positions, name, text, baseMode)
}

// WithComments is like File, and keeps the comments.
func WithComments(positions *token.FileSet, name string, text []byte) (*ast.File, error) {
	return parse(positions, name, text, baseMode|parser.ParseComments)
}

// Header is like File, and stops after the imports.
func Header(text []byte) (*ast.File, error) {
	return parse(token.NewFileSet(), "", text, baseMode|parser.ImportsOnly)
}

// Read is like File for a file on disk. It returns no tree if the file cannot be read.
func Read(positions *token.FileSet, path string) (*ast.File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return File(positions, path, text)
}

func parse(positions *token.FileSet, name string, text []byte, mode parser.Mode) (*ast.File, error) {
	file, err := parser.ParseFile(positions, name, text, mode)
	problems, hasProblems := errors.AsType[scanner.ErrorList](err)
	if !hasProblems {
		return file, err
	}
	// The parser has sorted its errors by the positions that //line directives give.
	first := slices.MinFunc(problems, func(a, b *scanner.Error) int { return a.Pos.Offset - b.Pos.Offset })
	place := positions.PositionFor(file.FileStart+token.Pos(first.Pos.Offset), false)
	return file, &FileError{File: name, Line: place.Line, Column: place.Column, Problem: firstMessage(text, mode, first)}
}

// firstMessage returns what the parser has said first at the position of a problem. With AllErrors, the parser also reports
// the consequences there, and sorts them by their text.
func firstMessage(text []byte, mode parser.Mode, problem *scanner.Error) string {
	_, err := parser.ParseFile(token.NewFileSet(), "", text, mode&^parser.AllErrors)
	firstOfLines, _ := errors.AsType[scanner.ErrorList](err)
	for _, first := range firstOfLines {
		if first.Pos.Offset == problem.Pos.Offset {
			return first.Msg
		}
	}
	return problem.Msg
}
