// Script changes files as the lines of its standard input say: a directory, a command and its arguments. It ignores
// errors, as a careless program would. The line "dump" prints all files as JSON.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// commands receive the open file that the first argument names, and two numbers that follow it.
var commands = map[string]func(f *os.File, at, n int64){
	"old":      func(f *os.File, at, n int64) { f.WriteAt(bytes.Repeat([]byte("o"), int(n)), at) },
	"write":    func(f *os.File, at, n int64) { f.WriteAt(fresh(n), at) },
	"truncate": func(f *os.File, size, _ int64) { f.Truncate(size) },
	"sync":     func(f *os.File, _, _ int64) { f.Sync() },
	"osync": func(f *os.File, at, n int64) {
		synced, _ := os.OpenFile(f.Name(), os.O_WRONLY|os.O_SYNC, 0)
		synced.WriteAt(fresh(n), at)
	},
	"copy": func(f *os.File, at, n int64) {
		os.WriteFile("source", fresh(n), 0o600)
		source, _ := os.Open("source")
		f.Seek(at, io.SeekStart)
		io.Copy(f, source)
	},
}

func fresh(n int64) []byte { return bytes.Repeat([]byte("n"), int(n)) }

func main() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		words := append(strings.Fields(in.Text()), "", "", "", "")
		if words[0] == "dump" {
			dump()
			continue
		}
		path, other := filepath.Join(words[0], words[2]), filepath.Join(words[0], words[3])
		switch words[1] {
		case "mkdir":
			os.Mkdir(path, 0o700)
		case "create":
			os.WriteFile(path, nil, 0o600)
		case "rename":
			os.Rename(path, other)
		case "link":
			os.Link(path, other)
		case "remove":
			os.Remove(path)
		default:
			f, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				f, _ = os.Open(path) // a directory
			}
			at, _ := strconv.ParseInt(words[3], 10, 64)
			n, _ := strconv.ParseInt(words[4], 10, 64)
			commands[words[1]](f, at, n)
			f.Close()
		}
	}
}

func dump() {
	files := make(map[string][]byte)
	filepath.WalkDir(".", func(path string, entry os.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[path], _ = os.ReadFile(path)
		}
		return err
	})
	json.NewEncoder(os.Stdout).Encode(files)
}
