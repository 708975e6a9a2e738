// Command site prepares the project's Markdown for mdBook. make site runs both.
//
//	site DIRECTORY
//
// The pages keep their paths, so their links keep working. The navigation comes from the tables of the manual's own indexes.
package main

import (
	"log"
	"os"
	"path/filepath"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage, in the repository's root: site DIRECTORY")
	}
	files, err := compose(os.DirFS("."))
	if err != nil {
		log.Fatal(err)
	}
	for name, content := range files {
		target := filepath.Join(os.Args[1], name)
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			log.Fatal(err)
		}
		if err := os.WriteFile(target, content, 0o644); err != nil {
			log.Fatal(err)
		}
	}
}
