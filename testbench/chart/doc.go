// Package chart provides the parts that the SVG charts of runs and sweeps share: the [Page] that they are drawn on, a
// [Scale] with its ticks, and the palette ([Style]).
//
// Charts need no scripts or external files, and support light and dark mode. The library that draws the PNG files in
// package jepsen cannot replace this package, because its SVG output has fixed colours and no tooltips. Nor can this
// package replace the library: PNG output needs a rasterizer and fonts, which make up most of the library. Both kinds
// of chart use the scales in this package.
package chart
