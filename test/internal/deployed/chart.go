package deployed

import (
	"fmt"
	"html"
	"slices"
	"strings"
)

// The chart has a panel for each setup and a line for each workload. Lengths are pixels.
const (
	chartMargin = 16
	labelWidth  = 180
	panelWidth  = 170
	numberWidth = 34 // at the left of a panel
	barsWidth   = 120
	chartTop    = 92
	lineHeight  = 26
)

// chart draws the CPU ratios as SVG, on a background of its own so that it can be read on dark pages.
func (r *Report) chart() string {
	var b strings.Builder
	text := func(x, y int, attributes, s string) {
		fmt.Fprintf(&b, `<text x="%d" y="%d"%s>%s</text>`+"\n", x, y, attributes, html.EscapeString(s))
	}
	const title, bold, grey = "CPU per command of a primary and two replicas (lower is better)", ` font-weight="bold"`, ` fill="#59636e"`
	bottom, scale := chartTop+len(workloads)*lineHeight, float64(barsWidth)
	for _, row := range r.loads {
		if cpu := cpuMetric.of(row); !cpu.noise() {
			scale = min(scale, barsWidth/(cpu.value+cpu.margin))
		}
	}
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img" font-family="sans-serif" font-size="13" fill="#1f2328">
<title>%s</title>
<rect width="100%%" height="100%%" rx="6" fill="#fff"/>
`, labelWidth+len(Setups)*panelWidth, bottom+36, title)
	text(chartMargin, 28, bold+` font-size="16"`, title)
	text(chartMargin, 50, grey, "Blue: Lockstep, with its 95 % confidence interval. Grey: the better of "+strings.Join(r.names[1:], " and ")+" = 1.")
	text(chartMargin, bottom+20, grey, "Password and AOF on; all processes on one machine. Beside Quorum, the peers' clients use WAIT 1.")
	for i, s := range Setups {
		text(labelWidth+i*panelWidth+numberWidth, chartTop-10, bold, s.String())
	}
	for i, w := range workloads {
		text(chartMargin, chartTop+i*lineHeight+14, "", w.String())
	}
	for _, row := range r.loads {
		line := slices.IndexFunc(workloads, func(w workload) bool { return w.String() == row.workload.String() })
		x, y := labelWidth+slices.Index(Setups, row.setup)*panelWidth+numberWidth, chartTop+line*lineHeight
		cpu := cpuMetric.of(row)
		if cpu.noise() {
			text(x, y+14, grey, cpu.String())
			continue
		}
		text(x-numberWidth, y+14, "", fmt.Sprintf("%.2f", cpu.value))
		fmt.Fprintf(&b, `<g transform="translate(%d %d)"><rect width="%.1f" height="18" fill="#d8dee4"/><rect y="3" width="%.1f" height="12" fill="#4493f8"/>`+
			`<path d="M%.1f 9h%.1f" stroke="#1f2328"/></g>`+"\n", x, y, scale, scale*cpu.value, scale*(cpu.value-cpu.margin), 2*scale*cpu.margin)
	}
	return b.String() + "</svg>\n"
}
