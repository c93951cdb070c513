package nemesis

import (
	"encoding/json"
	"math/rand/v2"
	"slices"

	"eddy/internal/base/setting"
)

// FaultMembership removes nodes from the cluster's membership and adds them
// back. Removed nodes keep running.
const FaultMembership = "membership"

// These are the requests that change the membership. They come from a proposal
// for Maelstrom (its pull request 101, where Kyle Kingsbury asks that it be a
// nemesis for any workload). The "node" field names the node to add or remove.
// A node that is not a member replies to clients with error 40, not-a-member.
const (
	addMember    = "add_member"
	removeMember = "remove_member"
)

// membershipTargets returns the targets whose removal still leaves a majority
// of the nodes.
func membershipTargets() []string { return []string{TargetOne, TargetMinorityThird, TargetMinority} }

func membershipFault(o *NodeOptions) Fault {
	const help = "which nodes {nemesis} membership removes: any of one, minority-third, minority " +
		"(default: all of these)"

	return Fault{
		Name:     FaultMembership,
		Begins:   "remove-members",
		Ends:     "add-members",
		Duration: &o.Duration,
		Colours:  [2]string{"#2d8a3e", "#56d364"},
		Settings: setting.List{namesSetting(FaultMembership+"-targets", help, &o.Targets, membershipTargets())},
		New: func(c Cluster) (Injector, error) {
			targets := o.Targets
			if len(targets) == 0 {
				targets = membershipTargets()
			}
			return &membership{cluster: c, rng: c.Rand(), nodes: c.Nodes(), targets: targets}, nil
		},
		PerNode: true,
		Label:   func(json.RawMessage) string { return "removed" },
	}
}

// membership is the injector for [FaultMembership]. It requests each change
// from a random member. If that member rejects the change, it tries all other
// nodes in turn, because only the leader may be able to make it.
type membership struct {
	cluster Cluster
	rng     *rand.Rand
	nodes   []string
	targets []string
	removed []string // nodes that may have been removed
	// unsettled lists the nodes with a removal whose outcome is unknown. Such a removal may take effect even after the
	// node has been added back.
	unsettled []string
}

// waiter is implemented by a [Cluster] that has a clock.
type waiter interface {
	// AfterClientTimeout calls done when the timeout of the workload's clients has passed.
	AfterClientTimeout(done func())
}

// These constants limit the attempts at a change, during the run and at its
// end. While the nemesis waits for a change, it can do nothing else, not even
// restart the nodes that the change needs.
const (
	attemptsMax      = 1
	attemptsFinalMax = 20
)

// Next returns an operation that adds the removed nodes back or, if all nodes
// are members, removes some.
func (m *membership) Next() Op {
	if len(m.removed) > 0 {
		return Op{F: "add-members"}
	}
	return Op{F: "remove-members", Value: quote(m.targets[m.rng.IntN(len(m.targets))])}
}

// Final returns an operation that adds all removed nodes back, with a higher
// limit on attempts. If the outcome of a removal is unknown, the operation
// first waits for that request to expire, and then adds its node too.
func (m *membership) Final() []Op { return []Op{{F: "add-members", Value: quote(TargetAll)}} }

// Apply changes the membership node by node. The history shows the result for each node.
func (m *membership) Apply(op Op, done func(json.RawMessage)) bool {
	var request string
	var nodes []string
	switch op.F {
	case "remove-members":
		request = removeMember
		nodes = pick(m.rng, m.nodes, unquote(op.Value))
	case "add-members":
		request = addMember
		nodes = slices.Clone(m.removed)
	default:
		return false
	}

	attempts := attemptsMax
	final := op.F == "add-members" && op.Value != nil
	if final {
		attempts = attemptsFinalMax
		for _, node := range m.unsettled {
			if !slices.Contains(nodes, node) {
				nodes = append(nodes, node)
			}
		}
	}

	states := make(map[string]json.RawMessage)
	var next func()
	next = func() {
		if len(nodes) == 0 {
			done(stateObject(m.nodes, states))
			return
		}
		node := nodes[0]
		nodes = nodes[1:]
		m.change(request, node, attempts, func(result string) {
			states[node] = quote(result)
			next()
		})
	}

	if w, ok := m.cluster.(waiter); ok && final && len(m.unsettled) > 0 {
		w.AfterClientTimeout(next)
	} else {
		next()
	}
	return true
}

// change requests a membership change until it succeeds, is reported as
// unsupported, or runs out of attempts.
func (m *membership) change(request, node string, attempts int, done func(result string)) {
	if request == removeMember && !slices.Contains(m.removed, node) {
		m.removed = append(m.removed, node) // The request may take effect whatever the reply.
	}

	var members []string
	for _, n := range m.nodes {
		if !slices.Contains(m.removed, n) {
			members = append(members, n)
		}
	}
	if len(members) == 0 {
		members = m.nodes
	}

	first := members[m.rng.IntN(len(members))]
	others := slices.DeleteFunc(slices.Clone(m.nodes), func(n string) bool { return n == first })
	m.requestInTurn(append([]string{first}, others...), request, node, func(reply string) {
		switch {
		case reply == request+"_ok" && request == addMember:
			m.removed = slices.DeleteFunc(m.removed, func(n string) bool { return n == node })
			done("added")
		case reply == request+"_ok":
			done("removed")
		case attempts <= 1 || reply == NotSupported:
			done(reply)
		default:
			m.change(request, node, attempts-1, done)
		}
	})
}

// requestInTurn sends a request to one node after another for as long as they reject it, and calls done with the last
// reply. It stops if a node does not reply, because that request may still take effect.
func (m *membership) requestInTurn(nodes []string, request, about string, done func(reply string)) {
	m.cluster.Request(nodes[0], request, about, func(reply string) {
		unknown := reply == NoReply || reply == "timeout" || reply == "crash"
		if request == removeMember && unknown && !slices.Contains(m.unsettled, about) {
			m.unsettled = append(m.unsettled, about)
		}

		if len(nodes) == 1 || reply == request+"_ok" || reply == NotSupported || reply == NoReply {
			done(reply)
			return
		}
		m.requestInTurn(nodes[1:], request, about, done)
	})
}
