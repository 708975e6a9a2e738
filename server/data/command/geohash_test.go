package command

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestASearchWithACountGivesTheFirstOfAllHits(t *testing.T) {
	rng, s := rand.New(rand.NewPCG(1, 2)), newSubject(t)
	for _, around := range []geoPoint{{13, 52}, {179, -84}, {-179, 0}} {
		near := func() string { // on a grid, so that some are equally far
			return fmt.Sprint(around.lon+float64(rng.IntN(21)-10)/10, around.lat+float64(rng.IntN(21)-10)/10)
		}
		for range 600 {
			s.do(words(t, fmt.Sprint("GEOADD g ", near(), " p", rng.Int()))...)
		}
		for _, how := range []string{"BYRADIUS 90 km ASC", "BYRADIUS 30000 km ASC", "BYBOX 200 120 km ASC", "BYBOX 90 300 km DESC"} {
			line := "GEOSEARCH g FROMLONLAT " + near() + " " + how
			all := elements(t, s.do(words(t, line)...))
			for _, n := range []int{1, 7, 50, 700, 1<<63 - 1} {
				got := elements(t, s.do(words(t, fmt.Sprint(line, " COUNT ", n))...))
				if want := all[:min(n, len(all))]; len(got) == 0 || !slices.Equal(got, want) {
					t.Fatalf("%s COUNT %d: %v, want %v", line, n, got, want)
				}
			}
		}
	}
}

func TestAllPointsOfACircleOrABoxAreInItsWindow(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	within := 0
	for range 200_000 {
		radius := []float64{0, 10, 5_000, 500_000, 9_000_000}[rng.IntN(5)]
		s := geoShape{center: geoPoint{rng.Float64()*360 - 180, rng.Float64()*170 - 85}, radius: radius}
		s.box, s.width, s.height = rng.IntN(2) == 0, 4*radius*rng.Float64(), 4*radius*rng.Float64()
		window := s.window()
		p := geoPoint{s.center.lon + rng.NormFloat64()*degrees(radius/earthRadius), s.center.lat + rng.NormFloat64()*degrees(radius/earthRadius)}
		if p.lon > 180 {
			p.lon -= 360
		}
		if p.lon < -180 {
			p.lon += 360
		}
		if !p.valid() {
			continue
		}
		score := float64(geoScore(p))
		p = pointOf(score)
		if _, ok := s.distanceTo(p); ok {
			within++
			if !window.has(score) {
				t.Fatalf("%v is within %+v, but not in %+v", p, s, window)
			}
		}
	}
	if within < 10_000 {
		t.Errorf("only %d points were within their shapes", within)
	}
}

func TestReplicasGetStoredDistancesInsteadOfComputingThem(t *testing.T) {
	s := newSubject(t)
	s.do(words(t, "GEOADD g 13 52 a")...)
	for _, line := range []string{"GEOSEARCHSTORE d g FROMMEMBER a BYRADIUS 1 km STOREDIST", "GEORADIUSBYMEMBER g a 1 km STOREDIST d"} {
		s.takeEffects()
		s.do(words(t, line)...)
		if got := s.takeEffects(); !slices.Contains(got, "0: zadd d 0 a") {
			t.Errorf("%s has the effects %q", line, got)
		}
	}
}
