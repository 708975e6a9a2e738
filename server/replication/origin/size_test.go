package origin

import "testing"

func TestDataBytes(t *testing.T) {
	for _, tt := range []struct {
		used, buffers string
		want          int64
	}{
		{"10485761", "2097152", 9 << 20},
		{"10485761", "", 11 << 20},
		{"5", "7", 1 << 20},
		{"", "", 0},
		{"-1", "", 0},
		{"18446744073709551615", "", 0},
	} {
		if got := dataBytes(map[string]string{"used_memory": tt.used, "mem_not_counted_for_evict": tt.buffers}); got != tt.want {
			t.Errorf("%q less %q is %d, want %d", tt.used, tt.buffers, got, tt.want)
		}
	}
}
