// Command check-history checks histories of list appends again, such as those that `make test-serializability` leaves in
// dist/histories. It needs no server. It exits with 1 if a history has an anomaly, and with 2 if one cannot be judged.
package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/lockstep-db/lockstep/test/internal/listappend"
)

func main() {
	files := os.Args[1:]
	if len(files) == 0 || strings.HasPrefix(files[0], "-") {
		fmt.Fprintln(os.Stderr, "usage: go run ./test/check-history FILE...\ntest/check-history/README.md describes the files.")
		os.Exit(2)
	}
	code := 0
	for _, file := range files {
		switch report, err := listappend.CheckFile(file); {
		case err != nil:
			fmt.Fprintln(os.Stderr, "check-history:", err)
			code = 2
		case report.Valid():
			fmt.Printf("%s is strictly serializable\n%v\n", file, report)
		default:
			fmt.Printf("%s is NOT strictly serializable\n%v\n", file, report)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}
