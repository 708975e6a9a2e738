package main

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	maxColumns = 140
	tabColumns = 4
)

// problem is what a rule says about a line that breaks it.
type problem string

const (
	mixedOperators  problem = "&& meets || without parentheses: put them around the && part"
	unrelatedHeader problem = "the condition does not read what the header of this if sets: give the statement its own line"
	tooWide         problem = "code beyond 140 columns (a tab counts as 4): break the line"
)

type finding struct {
	file    string
	line    int
	problem problem
	code    string // without white space, by which the finding is recognized after a move
}

// inspect returns the findings of one file, in the order of their lines. Generated files have none.
func inspect(name string, source []byte) ([]finding, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return nil, err
	}
	var found []finding
	add := func(line int, p problem, code []byte) {
		found = append(found, finding{file: name, line: line, problem: p, code: string(bytes.Join(bytes.Fields(code), nil))})
	}
	textOf := func(text []byte, from, to token.Pos) []byte {
		return text[positions.Position(from).Offset:positions.Position(to).Offset]
	}

	// Comments, struct tags and raw strings of several lines cannot be broken at will, so they have no width.
	measured := bytes.Clone(source)
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BinaryExpr:
			for _, operand := range []ast.Expr{n.X, n.Y} {
				if and, ok := operand.(*ast.BinaryExpr); ok && n.Op == token.LOR && and.Op == token.LAND {
					add(positions.Position(and.Pos()).Line, mixedOperators, textOf(source, and.Pos(), and.End()))
				}
			}
		case *ast.IfStmt:
			if n.Init != nil && !feedsCondition(n) {
				add(positions.Position(n.Pos()).Line, unrelatedHeader, textOf(source, n.Pos(), n.Cond.End()))
			}
		case *ast.Field:
			if n.Tag != nil {
				blank(textOf(measured, n.Tag.Pos(), n.Tag.End()))
			}
		case *ast.BasicLit:
			if strings.Contains(n.Value, "\n") {
				blank(textOf(measured, n.Pos(), n.End()))
			}
		}
		return true
	})
	for _, comment := range file.Comments {
		blank(textOf(measured, comment.Pos(), comment.End()))
	}
	for i, line := range bytes.Split(measured, []byte("\n")) {
		if columns(line) > maxColumns {
			add(i+1, tooWide, line)
		}
	}
	slices.SortStableFunc(found, func(a, b finding) int { return cmp.Compare(a.line, b.line) })
	return found, nil
}

func blank(text []byte) {
	for i, b := range text {
		if b != '\n' {
			text[i] = ' '
		}
	}
}

func columns(line []byte) int {
	line = bytes.TrimRight(line, " \t")
	return utf8.RuneCount(line) + (tabColumns-1)*bytes.Count(line, []byte("\t"))
}

// feedsCondition reports whether the conditions of an if and of its else-ifs read all that its header computes. One result of a
// call stands for the others, as in `if n, err = f(); err != nil`.
func feedsCondition(statement *ast.IfStmt) bool {
	read := map[string]bool{}
	for branch := statement; branch != nil; branch, _ = branch.Else.(*ast.IfStmt) {
		ast.Inspect(branch.Cond, func(node ast.Node) bool { return noteRead(node, read) })
	}
	isRead := func(target ast.Expr) bool { return read[types.ExprString(container(target))] }

	switch header := statement.Init.(type) {
	case *ast.IncDecStmt:
		return isRead(header.X)
	case *ast.AssignStmt:
		if len(header.Rhs) == 1 {
			return slices.ContainsFunc(header.Lhs, isRead)
		}
		return !slices.ContainsFunc(header.Lhs, func(target ast.Expr) bool { return !isRead(target) })
	}
	return false
}

// noteRead is a visitor that notes variables and their fields: s and s.n for s.n, but not n.
func noteRead(node ast.Node, read map[string]bool) bool {
	switch n := node.(type) {
	case *ast.Ident:
		read[n.Name] = true
	case *ast.SelectorExpr:
		read[types.ExprString(n)] = true
		ast.Inspect(n.X, func(node ast.Node) bool { return noteRead(node, read) })
		return false
	}
	return true
}

// container returns what an assignment to target changes: m for m[key], and p for *p.
func container(target ast.Expr) ast.Expr {
	switch t := target.(type) {
	case *ast.IndexExpr:
		return container(t.X)
	case *ast.StarExpr:
		return container(t.X)
	}
	return target
}
