package chart

import (
	_ "embed"
	"fmt"
	"strconv"
	"strings"
)

// Colours is the number of colours available for categories. They are used
// through the CSS classes k0, k1 and so on.
const Colours = 6

// These are colours from Okabe and Ito's palette, which colour-blind readers
// can distinguish, and lighter variants for dark mode.
var (
	lightColours = [Colours]string{"#0072b2", "#d55e00", "#009e73", "#aa4499", "#b8860b", "#56b4e9"}
	darkColours  = [Colours]string{"#58a6ff", "#ff9b50", "#2ed3a4", "#e08fd8", "#e5c453", "#8fd3ff"}
)

// Class is a CSS class for filled areas, with its colours in light and dark
// mode.
type Class struct {
	Name    string
	Colours [2]string
}

//go:embed style.css
var common string

// Style returns a style sheet for light and dark mode. It combines the rules
// that all charts share with the chart-specific rules in own. In own, the rules
// after the line /* dark */ apply to dark mode. The rules after the line
// /* colours */ are repeated for each of the [Colours], with NUMBER and COLOUR
// replaced by its index and value. The style sheet uses no CSS variables, since
// some viewers do not support them.
func Style(own string, classes ...Class) string {
	var modes [2]strings.Builder
	own, each, _ := strings.Cut(own, "/* colours */\n")
	for _, rules := range []string{common, own} {
		light, dark, _ := strings.Cut(rules, "/* dark */\n")
		modes[0].WriteString(light)
		modes[1].WriteString(dark)
	}

	for mode, colours := range [][Colours]string{lightColours, darkColours} {
		for _, c := range classes {
			fmt.Fprintf(&modes[mode], ".%s{fill:%s}", c.Name, c.Colours[mode])
		}
		for i, colour := range colours {
			modes[mode].WriteString(strings.NewReplacer("NUMBER", strconv.Itoa(i), "COLOUR", colour).Replace(each))
		}
	}

	return "\n" + modes[0].String() + "@media (prefers-color-scheme:dark){\n" + modes[1].String() + "}\n"
}
