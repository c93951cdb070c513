module eddy/internal/test/browser

go 1.27.0

require (
	eddy v0.0.0
	github.com/chromedp/cdproto v0.162.8
	github.com/chromedp/chromedp v0.25.0
)

require github.com/go-json-experiment/json v0.0.0-20260820222146-c27c302e5fc3 // indirect

replace eddy => ../../..
