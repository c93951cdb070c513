// Package journal measures what keeps records on a disk against eddy's own journal. It is a module of its own, so that
// what it compares is no part of the product.
//
// The table shows the time for one write and sync of 1, 32 and 1,000 records of 100 bytes. Each is the fastest of three
// runs on ext4 on a virtual disk:
//
//	go test -run '^$' -bench . -benchtime 200x -count 3 .
//
//	          1       32      1,000
//	eddy      199 µs  176 µs  713 µs
//	bbolt     252 µs  355 µs  1,533 µs
//	etcd-wal  101 µs  191 µs  954 µs
package journal
