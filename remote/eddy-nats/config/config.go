// Package config defines the configuration that eddy passes to the eddy-nats program.
package config

// CannotListen is the prefix of the program's output if its address is in use or does not belong to this machine. The
// reason follows it.
const CannotListen = "cannot listen: "

// Server configures a NATS server. Eddy writes it as JSON to the program's standard input, where other users of the
// machine cannot read its secrets.
type Server struct {
	Host       string
	Port       int // -1 picks a free one
	PayloadMax int32
	Data       string // directory for JetStream's data
	Token      string
	User       string
	Password   string
	Publish    []string // subjects to which the user may publish
	Subscribe  []string // subjects to which the user may subscribe
	Cert       string   // Cert, Key and CA are paths of PEM files
	Key        string
	CA         string // if set, clients need a certificate signed by this authority
}
