// Package plural makes words agree with a number in messages.
package plural

import "strconv"

// Of returns the number with the words that suit it, as in "1 key exists" and "2 keys exist".
func Of[N int | int64](n N, one, other string) string {
	if n == 1 {
		return "1 " + one
	}
	return strconv.FormatInt(int64(n), 10) + " " + other
}
