// Package dashboard serves the web pages on which users browse stored runs: a list that updates while runs are in
// progress; the report, diagrams, logs and files of a run; and a side-by-side comparison of two runs.
//
// [New] returns the handler. It does not reject requests from other hosts or origins; the caller must do that in front
// of it. Pages are rendered on the server and use scripts only to follow changes in the store. The template engine
// escapes users' text, and a run's HTML and SVG files are served in a sandbox from which they can access nothing else.
package dashboard
