// Package chart provides the parts that the SVG charts of runs and sweeps share: the [Page] that they are drawn on, a
// [Scale] with its ticks, and the palette ([Style]).
//
// Charts need no scripts or external files, and support light and dark mode.
// This package produces only SVG. PNG output needs a rasterizer and fonts, so
// package jepsen draws its PNG files separately. Both kinds of chart use the
// scales in this package.
package chart
