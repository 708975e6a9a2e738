package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// table has a row for each figure, which begins with its name, and a column for each size of the fleet.
type table [][]string

func (t *table) add(name, format string, values ...any) {
	at := slices.IndexFunc(*t, func(row []string) bool { return row[0] == name })
	if at < 0 {
		at, *t = len(*t), append(*t, []string{name})
	}
	cell := fmt.Sprintf(format, values...)
	(*t)[at] = append((*t)[at], cell)
	progress("%s: %s", name, cell)
}

func (t *table) print(realServers bool) {
	for i, row := range *t {
		fmt.Println("|", strings.Join(row, " | "), "|")
		if i == 0 {
			fmt.Println(strings.Repeat("|---", len(row)) + "|")
		}
	}
	switch {
	case len(*t) == 0:
	case realServers:
		fmt.Println("\nReal: operator, kube-apiserver, etcd, servers. Simulated: nodes.")
	default:
		fmt.Println("\nReal: operator, kube-apiserver, etcd, the instance API over TLS. Simulated: nodes, and servers behind that API.")
	}
}

func progress(format string, values ...any) {
	fmt.Fprintln(os.Stderr, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, values...))
}
