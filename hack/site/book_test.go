package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func manual() fstest.MapFS {
	return fstest.MapFS{
		"README.md": {Data: []byte("# Lockstep\n![top](docs/top.svg) [manual](docs/README.md#questions) " +
			"[license](LICENSE) [x](https://a.example)")},
		"docs/README.md": {Data: []byte("# Manual\n\n| to | read |\n|---|---|\n| start | [a](a.md) |\n" +
			"| look up | [r](ref/README.md) |\n\n" +
			"## Questions\n\n| question | answer |\n|---|---|\n| Why? | [So](a.md#why) |\n")},
		"docs/a.md":          {Data: []byte("# A\n## Why\n[here](#why) [home](../README.md) [tests](../test/README.md#words)")},
		"docs/ref/README.md": {Data: []byte("# Reference\n[b](b.md) [a](../a.md) [b again](b.md#b)")},
		"docs/ref/b.md":      {Data: []byte("# B\n")},
		"docs/top.svg":       {Data: []byte("<svg/>")},
	}
}

func TestTheBookFollowsTheIndexes(t *testing.T) {
	files, err := compose(manual())
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"SUMMARY.md": "[Lockstep](index.md)\n[Manual](docs/index.md)\n\n# Start\n\n- [A](docs/a.md)\n" +
			"\n# Look up\n\n- [Reference](docs/ref/index.md)\n  - [B](docs/ref/b.md)\n",
		"index.md": "# Lockstep\n![top](docs/top.svg) [manual](docs/index.md#questions) [license](" + repositoryURL + "LICENSE) " +
			"[x](https://a.example)",
		"docs/a.md":    "# A\n## Why\n[here](#why) [home](../index.md) [tests](" + repositoryURL + "test/README.md#words)",
		"docs/top.svg": "<svg/>",
	} {
		if got := string(files[name]); got != want {
			t.Errorf("%s is\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestAMissingFileIsNamed(t *testing.T) {
	for _, missing := range []string{"docs/top.svg", "docs/ref/b.md"} {
		tree := manual()
		delete(tree, missing)
		if _, err := compose(tree); err == nil || !strings.Contains(err.Error(), missing) {
			t.Errorf("without %s: %v", missing, err)
		}
	}
}
