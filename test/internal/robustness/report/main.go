// Command report judges the records of a run of make test-robustness again.
//
//	report DIRECTORY            a line for each episode; exits with 1 if any has broken a rule
//	report -tell TEXT DIRECTORY also the timeline of each episode with TEXT in its name
//	report -page FILE DIRECTORY writes the page of the manual
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"

	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

func main() {
	page := flag.String("page", "", "write the page of the manual into this file")
	tell := flag.String("tell", "", "print the timelines of the episodes with this text in their names")
	flag.Parse()
	log.SetFlags(0)
	records, err := robustness.Results(flag.Arg(0)).All()
	if err != nil {
		log.Fatal(err)
	}
	if len(records) == 0 {
		log.Fatalf("%q has no records: run make test-robustness, or name another directory with RESULTS=", flag.Arg(0))
	}
	if *page != "" {
		if err := os.WriteFile(*page, []byte(robustness.Page(filepath.Base(flag.Arg(0)), records)), 0o644); err != nil {
			log.Fatal(err)
		}
		return
	}
	failed := false
	for _, r := range records {
		fmt.Println(r.Summary())
		for _, violation := range robustness.Judge(r) {
			fmt.Println("   ", violation)
			failed = true
		}
		if *tell != "" && strings.Contains(r.Episode.Name(), *tell) {
			fmt.Print(r.Timeline())
		}
	}
	if failed {
		os.Exit(1)
	}
}
