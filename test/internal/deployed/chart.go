package deployed

import (
	"fmt"
	"html"
	"strings"
)

// The chart has a panel for each metric and a line for each workload. Lengths are pixels.
const (
	chartMargin = 16
	labelWidth  = 240
	panelWidth  = 200
	numberWidth = 34 // at the left of a panel
	barsWidth   = 150
	chartTop    = 92
	lineHeight  = 26
)

// chart draws the ratios of the default setup as SVG, on a background of its own so that it can be read on dark pages.
func (r *Report) chart() string {
	var b strings.Builder
	text := func(x, y int, attributes, s string) {
		fmt.Fprintf(&b, `<text x="%d" y="%d"%s>%s</text>`+"\n", x, y, attributes, html.EscapeString(s))
	}
	const title, bold, grey = "A primary and two replicas in three zones, with the default spec", ` font-weight="bold"`, ` fill="#59636e"`
	rows := r.loadsOf(Default)
	bottom := chartTop + len(rows)*lineHeight
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" role="img" font-family="sans-serif" font-size="13" fill="#1f2328">
<title>%s</title>
<rect width="100%%" height="100%%" rx="6" fill="#fff"/>
`, labelWidth+len(metrics)*panelWidth, bottom+44, title)
	text(chartMargin, 28, bold+` font-size="16"`, title)
	text(chartMargin, 50, grey, "Blue: Lockstep, with its 95 % confidence interval. Grey: the better of "+strings.Join(r.names[1:], " and ")+" = 1.")
	text(chartMargin, bottom+30, grey, "Lower is better, except for throughput. Password and AOF on; all processes on one machine.")
	for line, row := range rows {
		text(chartMargin, chartTop+line*lineHeight+14, "", row.workload.String())
	}
	for panel, m := range metrics {
		x, scale := labelWidth+panel*panelWidth+numberWidth, m.scale(rows)
		text(x, chartTop-10, bold, m.name)
		for line, row := range rows {
			if !m.applies(row.workload) {
				continue
			}
			y, ratio := chartTop+line*lineHeight, m.of(row)
			if ratio.noise() {
				text(x, y+14, grey, ratio.String())
				continue
			}
			text(x-numberWidth, y+14, "", fmt.Sprintf("%.2f", ratio.value))
			fmt.Fprintf(&b, `<g transform="translate(%d %d)"><rect width="%.1f" height="18" fill="#d8dee4"/><rect y="3" width="%.1f" height="12" fill="#4493f8"/>`+
				`<path d="M%.1f 9h%.1f" stroke="#1f2328"/></g>`+"\n", x, y, scale, scale*ratio.value, scale*(ratio.value-ratio.margin), 2*scale*ratio.margin)
		}
		// Each panel has a scale of its own, which this line shows.
		fmt.Fprintf(&b, `<path d="M%.1f %dV%d" stroke="#59636e" stroke-dasharray="3 3"/>`+"\n", float64(x)+scale, chartTop-4, bottom-6)
		text(x+int(scale+0.5), bottom+7, grey+` text-anchor="middle"`, "1")
	}
	return b.String() + "</svg>\n"
}

// scale is the length of a ratio of 1, with which the longest bar fits its panel.
func (m metric) scale(rows []loadRow) float64 {
	longest := 1.0
	for _, row := range rows {
		if !m.applies(row.workload) {
			continue
		}
		if ratio := m.of(row); !ratio.noise() {
			longest = max(longest, ratio.value+ratio.margin)
		}
	}
	return barsWidth / longest
}
