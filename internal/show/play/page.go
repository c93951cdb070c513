package play

import (
	"bytes"
	"embed"
)

// The page is written in TypeScript, in page/src. Its bundles are committed, so
// that building Eddy requires only Go.
//
//go:embed page.html page.js page.css worker.js
var pageFiles embed.FS

// PageFile returns the content of one of the page's files.
func PageFile(name string) (text []byte, ok bool) {
	text, err := pageFiles.ReadFile(name)
	return text, err == nil
}

// Site returns the files of an exported page, which runs the simulator in a web
// worker.
func Site() map[string][]byte {
	files := make(map[string][]byte)
	for _, name := range []string{"page.js", "page.css", "worker.js"} {
		files[name], _ = PageFile(name)
	}
	page, _ := PageFile("page.html")
	files["index.html"] = bytes.Replace(page, []byte(`data-transport="server"`), []byte(`data-transport="worker"`), 1)
	return files
}
