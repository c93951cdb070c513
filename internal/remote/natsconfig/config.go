// Package natsconfig defines the configuration that eddy passes to the eddy-nats program.
package natsconfig

import (
	"path/filepath"
	"strings"
)

// The program's output begins with one of these, or else is the reason why it cannot start.
const (
	// Listening is followed by the address of the server. Change it whenever eddy relies on a new field of [Server], so
	// that it recognises an outdated program, which would ignore that field.
	Listening = "listening at "
	// CannotListen is followed by the reason why the address is in use or does not belong to this machine.
	CannotListen = "cannot listen: "
	// DataInUse means that another server uses the directory for the data.
	DataInUse = "the data is in use"
)

// Server configures a NATS server. Eddy writes it as JSON to the program's standard input, where other users of the
// machine cannot read its secrets.
type Server struct {
	Host       string
	Port       int // -1 picks a free one
	PayloadMax int32
	Data       string // directory for JetStream's data
	Sync       bool   // sync each write before it is acknowledged
	Name       string // the name that the server announces to its clients; may be empty
	Token      string
	TokenDir   string // if set, the server keeps Token in a file in this directory while it listens; see [TokenFile]
	User       string
	Password   string
	Publish    []string // subjects to which the user may publish
	Subscribe  []string // subjects to which the user may subscribe
	Cert       string   // Cert, Key and CA are paths of PEM files
	Key        string
	CA         string // if set, clients need a certificate signed by this authority
}

// TokenFile returns the path of the token of the server with the given address, such as DIR/127.0.0.1-4222.
func TokenFile(dir, address string) string {
	return filepath.Join(dir, strings.NewReplacer(":", "-", "[", "", "]", "").Replace(address))
}
