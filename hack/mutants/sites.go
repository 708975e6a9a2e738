package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// kind is a way of being wrong.
type kind string

const (
	negated kind = "negated condition"
	moved   kind = "moved bound"
	dropped kind = "dropped statement"
)

// mutant is one fault at one place in the source.
type mutant struct {
	// id is a hash of the seed and the code. Mutants are drawn in the order of their IDs, so a change elsewhere in the source
	// leaves most of a draw as it was.
	id       string
	kind     kind
	file     string
	line     int
	from, to int    // offsets of code in the file
	code     string // as it is
	faulty   string // of a moved bound: the code with the other operator
}

func (m mutant) String() string {
	return fmt.Sprintf("%s %s:%d: %s: %.100s", m.id, m.file, m.line, m.kind, strings.Join(strings.Fields(m.code), " "))
}

var otherBound = map[token.Token]token.Token{token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR}

// mutantsOf returns every mutant of a file.
func mutantsOf(name, source string, seed int) ([]mutant, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	offset := positions.File(file.Pos()).Offset
	var all []mutant
	twins := map[string]int{}
	add := func(k kind, node ast.Node, faulty string) {
		m := mutant{kind: k, file: name, line: positions.Position(node.Pos()).Line, from: offset(node.Pos()), to: offset(node.End())}
		m.code, m.faulty = source[m.from:m.to], faulty
		key := fmt.Sprintln(seed, name, k, strings.Fields(m.code))
		twins[key]++
		m.id = fmt.Sprintf("%.5x", sha256.Sum256(fmt.Append(nil, key, twins[key])))
		all = append(all, m)
	}
	addStatements := func(list []ast.Stmt) {
		for _, statement := range list {
			if mayBeDropped(statement) {
				add(dropped, statement, "")
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.GenDecl:
			return n.Tok != token.CONST
		case *ast.IfStmt:
			add(negated, n.Cond, "")
		case *ast.SwitchStmt:
			for _, condition := range conditionsOf(n) {
				add(negated, condition, "")
			}
		case *ast.BinaryExpr:
			if other, ok := otherBound[n.Op]; ok {
				add(moved, n, source[offset(n.Pos()):offset(n.OpPos)]+other.String()+source[offset(n.Y.Pos()):offset(n.End())])
			}
		case *ast.BlockStmt:
			addStatements(n.List)
		case *ast.CaseClause:
			addStatements(n.Body)
		case *ast.CommClause:
			addStatements(n.Body)
		}
		return true
	})
	return all, nil
}

// conditionsOf returns the cases of a switch without a tag.
func conditionsOf(s *ast.SwitchStmt) (all []ast.Expr) {
	if s.Tag != nil {
		return nil
	}
	for _, clause := range s.Body.List {
		all = append(all, clause.(*ast.CaseClause).List...)
	}
	return all
}

// mayBeDropped reports whether a statement has an effect, and the code still compiles without that statement.
func mayBeDropped(statement ast.Stmt) bool {
	switch s := statement.(type) {
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.BranchStmt:
		return s.Tok == token.BREAK || s.Tok == token.CONTINUE
	case *ast.ExprStmt:
		call, isCall := s.X.(*ast.CallExpr)
		return !isCall || fmt.Sprint(call.Fun) != "panic"
	case *ast.IncDecStmt, *ast.DeferStmt:
		return true
	}
	return false
}

// planted returns a file's source with its mutants, each behind a switch. One build then serves for all of them.
func planted(source string, mutants []mutant) string {
	type insertion struct {
		at, order int
		text      string
	}
	var insertions []insertion
	for _, m := range mutants {
		on := fmt.Sprintf("mutated(%q)", m.id)
		var before, after string
		size := 2 * (m.to - m.from)
		switch m.kind {
		case negated:
			before, after = "("+on+" != (", "))"
			size++ // it encloses a bound that is moved in the same code
		case moved:
			before, after = fmt.Sprintf("((%s && %s) || (!%[1]s && ", on, m.faulty), "))"
		case dropped:
			before, after = "if !"+on+" { ", " }"
		}
		// At one offset, the outer mutant opens first and closes last.
		insertions = append(insertions, insertion{m.from, -size, before}, insertion{m.to, size, after})
	}
	slices.SortFunc(insertions, func(a, b insertion) int { return cmp.Or(a.at-b.at, a.order-b.order) })
	var result strings.Builder
	copied := 0
	for _, i := range insertions {
		result.WriteString(source[copied:i.at] + i.text)
		copied = i.at
	}
	return result.String() + source[copied:]
}

const (
	// mutantVariable names the one mutant that is switched on.
	mutantVariable = "LOCKSTEP_MUTANT"
	// reachedVariable names a directory in which each mutant that a run has reached leaves a file.
	reachedVariable = "LOCKSTEP_MUTANTS_REACHED"
)

// switchSource is added to each package that has a mutant. Its verb takes the package's name.
const switchSource = `package %s

import ("os"; "sync")

var mutantOn, mutantsReached, mutantsSeen = os.Getenv("` + mutantVariable + `"), os.Getenv("` + reachedVariable + `"), new(sync.Map)

func mutated(id string) bool {
	if mutantsReached != "" {
		if _, seen := mutantsSeen.Load(id); !seen {
			mutantsSeen.Store(id, true)
			_ = os.WriteFile(mutantsReached+"/"+id, nil, 0o600)
		}
	}
	return id == mutantOn
}
`
