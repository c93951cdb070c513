// Package browser tests the page of a run (internal/show/picture) and the page of eddy play (internal/show/play) in
// a headless Chromium. It is a separate module, so that Eddy does not depend on the library that drives the browser.
package browser
