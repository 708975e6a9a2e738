package deployed

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// A ratio is Lockstep's figure divided by a peer's, with half of its 95 % confidence interval.
type ratio struct{ value, margin float64 }

func mean(samples []float64) (m float64) {
	for _, x := range samples {
		m += x / float64(len(samples))
	}
	return m
}

// ratioOf divides the means of paired samples. Medians would drop the rounds with an AOF rewrite, which users pay for.
func ratioOf(ours, theirs []float64) ratio {
	n, value, variance := float64(len(ours)), mean(ours)/mean(theirs), 0.0
	for i := range ours {
		residual := ours[i] - value*theirs[i]
		variance += residual * residual / (n - 1)
	}
	return ratio{value, student(len(ours)-1) * math.Sqrt(variance/n) / mean(theirs)}
}

// student is the 97.5 % quantile of Student's t, within 2 %.
func student(degrees int) float64 {
	if few := []float64{12.71, 4.30, 3.18, 2.78}; degrees <= len(few) {
		return few[degrees-1]
	}
	return 1.96 + 3/float64(degrees)
}

// averages has one for each contestant.
func averages(samples [][]float64, average func([]float64) float64) (of []float64) {
	for _, s := range samples {
		of = append(of, average(s))
	}
	return of
}

// againstBest compares the first contestant with the other whose mean is the best.
func againstBest(samples [][]float64, best func([]float64) float64) ratio {
	means := averages(samples[1:], mean)
	return ratioOf(samples[0], samples[1+slices.Index(means, best(means))])
}

// typical is the geometric mean, which one round with a hiccup of the machine does not dominate.
func typical(samples []float64) float64 {
	logs := 0.0
	for _, x := range samples {
		logs += math.Log(x)
	}
	return math.Exp(logs / float64(len(samples)))
}

// againstLowest compares the first contestant's typical sample with the lowest of the others'. The interval of such
// a ratio is wider above than below; the margin is half of its length.
func againstLowest(samples [][]float64) ratio {
	ours, theirs := samples[0], slices.MinFunc(samples[1:], func(a, b []float64) int { return cmp.Compare(typical(a), typical(b)) })
	n, value, variance := float64(len(ours)), typical(ours)/typical(theirs), 0.0
	for i := range ours {
		residual := math.Log(ours[i] / theirs[i] / value)
		variance += residual * residual / (n - 1)
	}
	return ratio{value, value * math.Sinh(student(len(ours)-1)*math.Sqrt(variance/n))}
}

// noise reports whether the interval is too wide for the figure to say anything.
func (r ratio) noise() bool { return r.margin > r.value/2 }

func (r ratio) String() string {
	if r.noise() {
		return "too noisy"
	}
	return fmt.Sprintf("%.2f ± %.2f", r.value, r.margin)
}
