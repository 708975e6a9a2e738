package main

import (
	"fmt"
	"html"
	"strings"

	uv "github.com/charmbracelet/ultraviolet"
)

// frame is a screen, by rows.
type frame [][]uv.Cell

// In pixels.
const (
	cellWidth, cellHeight = 8, 18
	margin                = 16
)

// picture shows the frames in a loop. A viewer that does not animate shows the last one.
func picture(frames []frame) []byte {
	var definitions, body strings.Builder
	ids := map[string]int{} // most lines appear in many frames
	for i, f := range frames {
		opacity := 0
		if i == len(frames)-1 {
			opacity = 1
		}
		// A negative delay starts the loop at once, so that the last frame is hidden until its turn.
		delay := float64(i-len(frames)) * framePause.Seconds()
		fmt.Fprintf(&body, `<g class="frame" style="animation-delay:%.2fs" opacity="%d">`, delay, opacity)
		for y, row := range f {
			text := line(row)
			if text == "" {
				continue
			}
			if _, known := ids[text]; !known {
				ids[text] = len(ids)
				fmt.Fprintf(&definitions, "<g id=\"l%d\">%s</g>\n", ids[text], text)
			}
			fmt.Fprintf(&body, `<use href="#l%d" y="%d"/>`, ids[text], margin+(y+1)*cellHeight-5)
		}
		body.WriteString("</g>\n")
	}
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[2]d" width="%[1]d" height="%[2]d" role="img">
<title>kubectl lockstep top, while the primary of a cluster in the default mode is killed under load</title>
<style>
text{font-size:13.3px;font-family:ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace;white-space:pre}
.frame{animation:show %.2[3]fs step-end infinite}
@keyframes show{0%%{opacity:1}%.4[4]f%%,100%%{opacity:0}}
@media (prefers-reduced-motion){.frame{animation:none}}
</style>
<rect width="100%%" height="100%%" rx="8" fill="#0d1117"/>
<defs>
%[5]s</defs>
<g fill="#e6edf3">
%[6]s</g>
</svg>
`, 2*margin+columns*cellWidth, 2*margin+rows*cellHeight,
		float64(len(frames))*framePause.Seconds(), 100/float64(len(frames)), &definitions, &body)
}

// line places each run of words by itself, so that the columns hold in any font.
func line(row []uv.Cell) string {
	blank := func(x int) bool { return x >= len(row) || strings.TrimSpace(row[x].Content) == "" }
	var out strings.Builder
	for x := 0; x < len(row); {
		if blank(x) {
			x++
			continue
		}
		first, style, text := x, row[x].Style, ""
		for ; x < len(row) && row[x].Style.Equal(&style) && (!blank(x) || !blank(x+1)); x++ {
			text += row[x].Content
		}
		text = strings.TrimRight(text, " ")
		fmt.Fprintf(&out, `<text x="%d" textLength="%d"%s>%s</text>`,
			margin+first*cellWidth, len([]rune(text))*cellWidth, attributes(style), html.EscapeString(text))
	}
	return out.String()
}

func attributes(style uv.Style) (text string) {
	if style.Fg != nil {
		r, g, b, _ := style.Fg.RGBA()
		text = fmt.Sprintf(` fill="#%02x%02x%02x"`, r>>8, g>>8, b>>8)
	}
	if style.Attrs&uv.AttrBold != 0 {
		text += ` font-weight="bold"`
	}
	return text
}
