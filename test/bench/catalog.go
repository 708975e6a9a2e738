package main

import (
	_ "embed"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

//go:embed catalog.txt
var catalogText string

// An item is a line of catalog.txt, which explains the notation.
type item struct {
	text       string
	commands   [][]string
	data       int // how often it is sent to write data; 0: it is measured
	replicated bool
	way        way
}

// title names the item's row.
func (it item) title() string {
	if it.replicated {
		return "`" + it.text + "` with a replica" + it.way.name
	}
	return "`" + it.text + "`" + it.way.name
}

// key is how a key of the catalog is sent.
func (it item) key(name string) string {
	if it.way.sharded {
		return name + oneSlot
	}
	return name
}

var (
	dataLine     = regexp.MustCompile(`^=(\d*) (.*)`)
	repeatedWord = regexp.MustCompile(`^(\d+)\*(.+)`)
	textWord     = regexp.MustCompile(`^<(\d+)>$`)
)

// parseCatalog returns the items of a catalog. The error names the line.
func parseCatalog(text string) (items []item, err error) {
	for number, line := range strings.Split(text, "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		var it item
		it.text, it.replicated = strings.CutPrefix(line, "+ ")
		if m := dataLine.FindStringSubmatch(line); m != nil {
			it.text, it.data = m[2], max(1, digits(m[1]))
		}
		for command := range strings.SplitSeq(it.text, " ; ") {
			words, err := resp.SplitArgs([]byte(command))
			if err != nil {
				return nil, fmt.Errorf("read line %d of the catalog: %w", number+1, err)
			}
			var args []string
			for _, word := range words {
				args = append(args, expand(string(word))...)
			}
			it.commands = append(it.commands, args)
		}
		items = append(items, it)
	}
	return items, nil
}

// digits is the number that an expression has matched; 0 if it has matched nothing.
func digits(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

// expand returns the arguments that a word stands for.
func expand(word string) (args []string) {
	if word == "<json>" {
		return []string{"[" + strings.Repeat(`{"id":1234,"name":"a user","tags":["a","b"],"share":0.142857},`, 49) + "{}]"}
	}
	if m := textWord.FindStringSubmatch(word); m != nil {
		return []string{prose(digits(m[1]))}
	}
	m := repeatedWord.FindStringSubmatch(word)
	if m == nil {
		return []string{word}
	}
	for i := range digits(m[1]) {
		counted := strings.ReplaceAll(m[2], "#", strconv.Itoa(i))
		args = append(args, strings.Split(strings.ReplaceAll(counted, "@", strconv.Itoa(i*7919%100_003)), ",")...)
	}
	return args
}

// prose is text of 500 different words, which compresses about as well as that of a web page.
func prose(size int) string {
	rng := rand.New(rand.NewPCG(uint64(size), 1))
	var text []byte
	for len(text) < size {
		text = append(strconv.AppendUint(text, rng.Uint64N(500)*2654435761%(1<<24), 16), ' ')
	}
	return string(text[:size])
}
