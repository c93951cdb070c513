package node_test

import (
	"fmt"
	"os"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

type money struct {
	Amount int `json:"amount" wire:"required"`
}

// account is an actor whose messages are its methods.
type account struct{ balance int }

func newAccount(actor.Self[account]) *account { return &account{balance: 10} }

func (a *account) deposit(m money) { a.balance += m.Amount }

func (a *account) withdraw(m money) (money, error) {
	if m.Amount > a.balance {
		return money{}, node.Errorf(maelstrom.PreconditionFailed, "the balance is %d", a.balance)
	}
	a.balance -= m.Amount
	return money{a.balance}, nil
}

// printReplies runs a node, and sends it a request with each of the bodies.
func printReplies(service node.Service, bodies ...string) {
	in := `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}` + "\n"
	for _, body := range bodies {
		in += `{"src":"c1","dest":"n1","body":` + body + "}\n"
	}
	if err := node.Run(service, node.Options{In: strings.NewReader(in), Out: os.Stdout}); err != nil {
		fmt.Println(err)
	}
}

func ExampleServe() {
	service := func(n *node.Node) error {
		owner := actor.Spawn(n, "account", actor.Own(newAccount))
		node.Serve(n, "withdraw", owner, (*account).withdraw)
		return nil
	}
	printReplies(service, `{"type":"withdraw","msg_id":1,"amount":7}`, `{"type":"withdraw","msg_id":2,"amount":7}`)
	// Output:
	// {"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"withdraw_ok","in_reply_to":1,"amount":3}}
	// {"src":"n1","dest":"c1","body":{"type":"error","in_reply_to":2,"code":22,"text":"the balance is 3"}}
}

func ExampleAccept() {
	service := func(n *node.Node) error {
		owner := actor.Spawn(n, "account", actor.Own(newAccount))
		node.Accept(n, "deposit", owner, (*account).deposit)
		return nil
	}
	printReplies(service, `{"type":"deposit","msg_id":1,"amount":7}`)
	// Output:
	// {"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"deposit_ok","in_reply_to":1}}
}

func ExampleAcknowledge() {
	service := func(n *node.Node) error {
		node.Acknowledge(n, "topology")
		return nil
	}
	printReplies(service, `{"type":"topology","msg_id":1,"topology":{"n1":[]}}`)
	// Output:
	// {"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"topology_ok","in_reply_to":1}}
}
