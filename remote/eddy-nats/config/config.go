// Package config defines the configuration that eddy passes to the eddy-nats program.
package config

// CannotListen begins what the program says if its address is taken or not one of this machine. The reason follows.
const CannotListen = "cannot listen: "

// Server configures a NATS server. Eddy writes it as JSON to the program's standard input, where other users of the
// machine cannot read its secrets.
type Server struct {
	Host       string
	Port       int // -1 picks a free one
	PayloadMax int32
	Data       string // directory of the streams
	Token      string
	User       string
	Password   string
	Publish    []string // subjects to which the user may publish
	Subscribe  []string // and those to which it may subscribe
	Cert       string   // files in PEM
	Key        string
	CA         string // clients need a certificate of this authority
}
