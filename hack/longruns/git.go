package main

import (
	"crypto/sha256"
	"fmt"
	"os/exec"
	"strings"
)

// dirty follows the commit in the name of a tree with uncommitted changes.
const dirty = "-dirty-"

// shortCommit is how many digits of a commit the record has.
const shortCommit = 12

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
	return commit[:shortCommit], nil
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

// history returns the commits of HEAD, each with the number of commits that were made after it.
func history() (map[string]int, error) {
	text, err := git("rev-list", "HEAD", "--")
	ages := map[string]int{}
	for age, commit := range strings.Fields(text) {
		ages[commit[:shortCommit]] = age
	}
	return ages, err
}

// ownChangedSince reports whether the run's own files, or the versions of its tools, differ from those of the commit.
func (r run) ownChangedSince(commit string) (bool, error) {
	files, err := git(append([]string{"diff", "--name-only", commit, "--"}, strings.Fields(r.own)...)...)
	if err != nil || files != "" || r.tools == "" {
		return files != "", err
	}
	lines := "^(" + strings.ReplaceAll(r.tools, " ", "|") + ") "
	files, err = git("diff", "--name-only", "-G", lines, commit, "--", toolVersions)
	return files != "", err
}
