// Command plainlines refuses three kinds of dense Go code, on new lines only:
//
//   - && and || in one expression without parentheses
//   - a statement in the header of an if that the condition does not depend on
//   - code beyond 140 columns
//
// Usage, from anywhere in the clone:
//
//	plainlines [-since COMMIT] [PATH...]
//
// It compares the working tree with COMMIT, and only parses the files that differ. Code that COMMIT already had is not new,
// even if it has moved to another file or is indented differently.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// lastUnchecked is the last commit before these rules.
const lastUnchecked = "c41b6082"

func main() {
	log.SetFlags(0)
	log.SetPrefix("plainlines: ")
	since := flag.String("since", lastUnchecked, "the `commit` whose code is not judged")
	flag.Parse()

	root, err := git(".", "rev-parse", "--show-toplevel")
	if err != nil {
		log.Fatal(err)
	}
	tree := clone(strings.TrimSpace(root))
	if !tree.has(*since) {
		if *since != lastUnchecked {
			log.Fatalf("this clone has no commit %q", *since)
		}
		log.Print("without its history this clone cannot tell new lines from old; 'git fetch --unshallow' gets it")
		return
	}
	findings, err := tree.newFindings(*since)
	if err != nil {
		log.Fatal(err)
	}
	failed := false
	for _, f := range findings {
		if isBelowAny(filepath.Join(string(tree), f.file), flag.Args()) {
			fmt.Printf("%s:%d: %s\n", f.file, f.line, f.problem)
			failed = true
		}
	}
	if failed {
		os.Exit(1)
	}
}

// isBelowAny reports whether a file is one of the paths or lies below one. No paths stand for all.
func isBelowAny(file string, paths []string) bool {
	return len(paths) == 0 || slices.ContainsFunc(paths, func(path string) bool {
		path, err := filepath.Abs(strings.TrimSuffix(path, "..."))
		return err == nil && strings.HasPrefix(file+"/", path+"/")
	})
}

// clone is the root of a working tree.
type clone string

func (c clone) has(commit string) bool {
	_, err := git(string(c), "cat-file", "-e", commit+"^{commit}")
	return err == nil
}

// newFindings returns the findings in the working tree that a commit did not have.
func (c clone) newFindings(commit string) ([]finding, error) {
	changes, err := git(string(c), "diff", "--name-status", "--no-renames", "-z", commit, "--", "*.go")
	if err != nil {
		return nil, err
	}
	untracked, err := git(string(c), "ls-files", "--others", "--exclude-standard", "-z", "--", "*.go")
	if err != nil {
		return nil, err
	}
	var oldFiles []string
	newFiles := splitAtNUL(untracked)
	for change := range slices.Chunk(splitAtNUL(changes), 2) {
		status, name := change[0], change[1]
		if status != "A" {
			oldFiles = append(oldFiles, name)
		}
		if status != "D" {
			newFiles = append(newFiles, name)
		}
	}
	slices.Sort(newFiles)

	before, err := inspectAll(oldFiles, func(name string) ([]byte, error) {
		source, err := git(string(c), "show", commit+":"+name)
		return []byte(source), err
	})
	if err != nil {
		return nil, err
	}
	now, err := inspectAll(newFiles, func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(string(c), name)) })
	return subtract(now, before), err
}

func inspectAll(names []string, read func(name string) ([]byte, error)) ([]finding, error) {
	var all []finding
	for _, name := range names {
		source, err := read(name)
		if err != nil {
			return nil, err
		}
		found, err := inspect(name, source)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// subtract lets each earlier finding excuse one present finding with the same code, so a move passes and a copy does not.
// The earlier finding's own file comes first, so that the copy is blamed and not the original.
func subtract(now, before []finding) []finding {
	for _, sameFile := range []bool{true, false} {
		now = slices.DeleteFunc(now, func(f finding) bool {
			i := slices.IndexFunc(before, func(old finding) bool {
				return old.problem == f.problem && old.code == f.code && (old.file == f.file) == sameFile
			})
			if i >= 0 {
				before = slices.Delete(before, i, i+1)
			}
			return i >= 0
		})
	}
	return now
}

func splitAtNUL(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == 0 })
}

func git(dir string, args ...string) (string, error) {
	var complaints bytes.Buffer
	command := exec.Command("git", args...)
	command.Dir, command.Stderr = dir, &complaints
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, bytes.TrimSpace(complaints.Bytes()))
	}
	return string(out), nil
}
