// Package picture draws a run as charts of its state and as a space-time diagram, in a single HTML page that needs no
// network access or other files.
//
//	page := picture.Page{Title: "broadcast", End: 30 * time.Second}
//	page.Message(picture.Message{ID: "n1/7", Type: "gossip", Body: `{"type":"gossip"}`})
//	page.Hop(picture.Hop{Message: "n1/7", From: picture.Lane{Node: "n1"}, To: picture.Lane{Node: "n2"}, Sent: sent, Got: got})
//	err := page.Write(file)
//
// The package does not depend on records, actors or Maelstrom. Its output is deterministic: the same calls produce the
// same bytes.
//
// The page is written in TypeScript, in page/src. Its bundles, page.js and page.css, are committed so that building
// Eddy requires only Go. Run `npm ci && npm run build` in page/ to update them.
//
// # Limits of the page
//
// A value is red if some node is missing it at the end, so more values may be red than the verdict counts as lost. If
// more than 6,000 arrows are in view, the diagram shows an even sample, and says how many.
//
// On two shared cores, eddy trace --html takes 1.0 s and 200 MiB for the 190,000 messages of this run. With --rate
// 1000, it has 1,900,000 messages, which take 11 s and 600 MiB:
//
//	eddy sim broadcast --node-count 25 --rate 100 --time-limit 30 --latency 100 --nemesis partition \
//	  --nemesis-interval 5 --seed 1 --store-max 0 -- --strategy flood
package picture
