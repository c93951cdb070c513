// Package released tests compatibility with earlier releases: programs still compile, clusters that mix both versions
// work, and stored data can still be opened. It contains only tests.
//
// commits.txt lists the released commits. After a release, add its commit there.
package released
