package config

import (
	"cmp"
	"math/big"
	"regexp"
	"strings"
)

// synonyms are other words for values.
var synonyms = map[string]string{
	"true": "yes", "false": "no", // what YAML makes of yes and no
	"flushdb": "flush-before-load", // repl-diskless-load of Redis 8
	"legacy":  "text",              // log-format of Valkey
}

// synonym returns this server's word for a value, in lower case.
func synonym(word string) string {
	word = strings.ToLower(word)
	return cmp.Or(synonyms[word], word)
}

func means(word, value string) bool { return strings.EqualFold(word, value) || synonym(word) == value }

const memoryForms = "such as 1000000, 512mb, 1.5gb or 200Mi; k, m, g and t count in 1000, and with b, i or ib in 1024"

var memoryValue = regexp.MustCompile(`^\+?(\d{1,30})(?:b?|(\.\d{1,30})? ?([kmgt])(i?b?))$`)

// ParseMemory reads a size in bytes, as Redis or Kubernetes spell it: a number, then b, or k, m, g or t. These count
// in 1000 by themselves, and in 1024 with b, i or ib behind them. A fraction of a byte is dropped.
func ParseMemory(w string) (int64, error) {
	m := memoryValue.FindStringSubmatch(strings.ToLower(w))
	if m == nil {
		return 0, errNotMemory
	}
	size, _ := new(big.Rat).SetString(m[1] + m[2]) // the pattern admits only numbers
	step := big.NewRat(1000, 1)
	if m[4] != "" {
		step.SetInt64(1024)
	}
	for range strings.Index(" kmgt", m[3]) {
		size.Mul(size, step)
	}
	whole := new(big.Int).Quo(size.Num(), size.Denom())
	if !whole.IsInt64() {
		return 0, errNotMemory
	}
	return whole.Int64(), nil
}
