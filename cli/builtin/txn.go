package builtin

import (
	"eddy/cli/service"
	"eddy/internal/services/txn"
	"eddy/internal/services/txn/serial"
	"eddy/workload/listappend"
	"eddy/workload/rwregister"
)

// TxnRWRegister returns the txn-rw-register service, which runs totally available transactions on registers.
func TxnRWRegister() service.Service {
	s := service.Service{
		Workload: rwregister.New(),
		Short:    "Transactions on registers, available during partitions",
		Long:     help("txn-rw-register"),
		Flags:    txnFlags,
		Bugs:     txnBugs,
		Hunt:     txnHunt,
		Search:   []string{"strategy=transactions,writes", "interval=10ms..1s"},
	}
	s.Resolve = resolver(func() configuration { return new(txn.Config) })
	return s
}

var txnFlags = flagsOf(txn.Service, txnBugs, func(c *txn.Config) []*string {
	return []*string{(*string)(&c.Bug), (*string)(&c.Journal.Bug)}
})

// TxnListAppend returns the txn-list-append service, which runs strictly serializable transactions on lists.
func TxnListAppend() service.Service {
	s := service.Service{
		Workload: listappend.New(),
		Short:    "Strictly serializable transactions on lists",
		Long:     help("txn-list-append"),
		Flags:    listAppendFlags,
		Bugs:     listAppendBugs,
		Hunt:     listAppendHunt,
		Search:   append([]string{"strategy=raft,chunks"}, raftSearch...),
	}
	s.Resolve = resolver(func() configuration { return new(serial.Config) })
	return s
}

var listAppendFlags = flagsOf(serial.Service, listAppendBugs, func(c *serial.Config) []*string {
	return []*string{(*string)(&c.Bug), (*string)(&c.Raft.Bug)}
})
