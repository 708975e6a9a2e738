// Command report judges the records of a run of make test-robustness again.
//
//	report DIRECTORY                  a line for each episode; exits with 1 if any has broken a rule
//	report -tell TEXT DIRECTORY       also the timeline of each episode with TEXT in its name
//	report -page FILE DIRECTORY       writes the page of the manual
//	report -cloud-page FILE DIRECTORY REAL-TIMERS-DIRECTORY
//	                                  writes the page for make test-platforms
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

func main() {
	page := flag.String("page", "", "write the page of the manual into this file")
	cloudPage := flag.String("cloud-page", "", "write the page of the clouds' episodes into this file")
	tell := flag.String("tell", "", "print the timelines of the episodes with this text in their names")
	flag.Parse()
	log.SetFlags(0)
	commit, all := filepath.Base(flag.Arg(0)), func(robustness.Episode) bool { return true }
	switch {
	case *page != "":
		records := load(flag.Arg(0), "test-robustness", func(e robustness.Episode) bool { return !e.ImitatesCloud() })
		write(*page, robustness.Page(commit, records))
	case *cloudPage != "":
		records := load(flag.Arg(0), "test-platforms", robustness.Episode.ImitatesCloud)
		write(*cloudPage, robustness.CloudPage(commit, records, load(flag.Arg(1), "test-platforms", all)))
	default:
		judge(load(flag.Arg(0), "test-robustness", all), *tell)
	}
}

// load returns some of a directory's records, and exits if the make target that plays them has left none.
func load(directory, target string, isWanted func(robustness.Episode) bool) []*robustness.Record {
	records, err := robustness.Results(directory).All()
	if err != nil {
		log.Fatal(err)
	}
	records = slices.DeleteFunc(records, func(r *robustness.Record) bool { return !isWanted(r.Episode) })
	if len(records) == 0 {
		log.Fatalf("%q has no records of make %s: run that, or name another directory with RESULTS=", directory, target)
	}
	return records
}

func write(path, page string) {
	if err := os.WriteFile(path, []byte(page), 0o644); err != nil {
		log.Fatal(err)
	}
}

func judge(records []*robustness.Record, tell string) {
	failed := false
	for _, r := range records {
		fmt.Println(r.Summary())
		for _, violation := range robustness.Judge(r) {
			fmt.Println("   ", violation)
			failed = true
		}
		if tell != "" && strings.Contains(r.Episode.Name(), tell) {
			fmt.Print(r.Timeline())
		}
	}
	if failed {
		os.Exit(1)
	}
}
