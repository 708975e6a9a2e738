package timestamp

import (
	"strings"
	"testing"
	"time"
)

func TestSpellingsOfOneMoment(t *testing.T) {
	for want, texts := range map[string][]string{
		"2026-12-27T21:46:26Z": {
			"2026-12-27T21:46:26Z", "2026-12-27t21:46:26z", "2026-12-27 21:46:26+00:00", " 2026-12-27  21:46:26 UTC\r\n",
			"2026-12-27 22:46:26+01", "2026-12-27 22:46:26 +0100 CET", "2026-12-28T03:16:26+05:30", "2026-12-27 16:46:26 UTC-05:00",
			"20261227T214626Z", "Sun, 27 Dec 2026 21:46:26 GMT", "Sun Dec 27 21:46:26 UTC 2026", "Sun Dec 27 09:46:26 PM UTC 2026",
			"Sun Dec 27 2026 22:46:26 GMT+0100 (Central European Standard Time)", "1798407986", "@1798407986",
		},
		"2026-12-27T21:46:00Z":    {"2026-12-27T21:46Z", "2026-12-27 13:46 -08:00"},
		"2026-12-27T21:46:26.25Z": {"2026-12-27T21:46:26,25Z", "27 Dec 2026 21:46:26.250 UTC", "1798407986.25", "1798407986250", "1798407986250000"},
	} {
		for _, text := range texts {
			if got, err := Parse(text); err != nil || got.Format(time.RFC3339Nano) != want {
				t.Errorf("%q is %v, %v; want %s", text, got, err, want)
			}
		}
	}
}

func TestAmbiguousTimesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"2026-12-27 21:46:26": "no time zone", "2026-12-27 21:46:26 CST": forms, "01/02/2026 10:00 UTC": forms,
		"2026-12-27": forms, "20261227": forms, "20261227214626": forms, "2026-02-30T00:00:00Z": forms, "": forms,
	} {
		if got, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q is %v, %v; want an error with %q", text, got, err, want)
		}
	}
}

func FuzzAgreesWithRFC3339(f *testing.F) {
	f.Add("2026-12-27T21:46:26.5-03:30")
	f.Fuzz(func(t *testing.T, text string) {
		got, err := Parse(text)
		if want, other := time.Parse(time.RFC3339, text); other == nil && (err != nil || !got.Equal(want)) {
			t.Errorf("%q is %v, %v; want %v", text, got, err, want)
		}
	})
}
