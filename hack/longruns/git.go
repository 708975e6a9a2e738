package main

import (
	"crypto/sha256"
	"fmt"
	"os/exec"
	"strings"
)

// dirty follows the commit in the name of a tree with uncommitted changes.
const dirty = "-dirty-"

// `make newest` rewrites this page. That must not begin another record.
const exceptRewritten = ":!docs/compatibility.md"

func git(args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command("git", args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

func commitOf(revision string) (string, error) {
	commit, err := git("rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
	if err != nil {
		return "", fmt.Errorf("find the commit %q: %w", revision, err)
	}
	return commit[:12], nil
}

// treeName names what is being tested: the commit, and a digest of the uncommitted changes to tracked files, if there are any.
func treeName() (string, error) {
	commit, err := commitOf("HEAD")
	if err != nil {
		return "", err
	}
	changes, err := git("diff", "--binary", "HEAD", "--", exceptRewritten)
	if err != nil || changes == "" {
		return commit, err
	}
	digest := sha256.Sum256([]byte(changes))
	return fmt.Sprintf("%s%s%x", commit, dirty, digest[:4]), nil
}

// changedSince lists the files that differ from the commit, including new and uncommitted ones.
func changedSince(commit string) ([]string, error) {
	tracked, err := git("diff", "--name-only", "--no-renames", "-z", commit, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := git("ls-files", "--others", "--exclude-standard", "-z")
	return strings.FieldsFunc(tracked+untracked, func(r rune) bool { return r == 0 }), err
}
