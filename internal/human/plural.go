package human

import "fmt"

// Count returns a number with the words that suit it, as in "1 key exists" and "2 keys exist".
func Count[N int | int64](n N, one, other string) string {
	return fmt.Sprint(n, " ", Plural(n, one, other))
}

// Plural returns only the words.
func Plural[N int | int64](n N, one, other string) string {
	if n == 1 {
		return one
	}
	return other
}
