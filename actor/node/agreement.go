package node

import (
	"bytes"
	"slices"
	"strings"

	"go.uber.org/zap"

	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/peers"
)

// If a service has declared its terms (see package peers), each message to a peer has a field with a fingerprint of the
// strategy and the list of nodes. Nodes that agree therefore need no additional messages. A node that receives another
// fingerprint exchanges the details with the sender, and both log an error. Messages without the field are accepted,
// because one that is written by hand has none, and neither has one from a service that declares no terms.

const (
	disagreementType = "cluster_mismatch"

	// inquiryInterval is the number of messages with another fingerprint after which the details are exchanged again.
	// The last exchange may have been lost, or the peer may have restarted.
	inquiryInterval = 8
	// maxDisagreements is the maximum number of disagreeing peers that a node remembers.
	maxDisagreements = 1024
)

// The values of [disagreementBody.Inquiry].
const (
	asInquiry = true
	asReply   = false
)

// addFingerprint adds the fingerprint to an encoded message if its destination is a peer.
func (n *Node) addFingerprint(line []byte, dest string) []byte {
	if n.state().Fingerprint == "" {
		return line
	}
	if _, isPeer := n.Place(dest); !isPeer {
		return line
	}

	line = line[:len(line)-len("}}")]
	line = append(line, n.state().Suffix...)
	return append(line, '}')
}

// disagreement is the state of a peer whose fingerprint differs from this node's.
type disagreement struct {
	fingerprint string // as JSON
	messages    int    // number of messages received with that fingerprint
	logged      bool   // the peer's details have arrived, and were logged
	compatible  bool   // the details show that the peer's messages are safe to handle
}

// disagreementBody holds the details behind a fingerprint.
type disagreementBody struct {
	Fingerprint wire.Raw `json:"fingerprint" wire:"required"`
	Strategy    string   `json:"strategy"`
	Nodes       []string `json:"nodes"`
	Inquiry     bool     `json:"inquiry"` // the receiver must send its own details
}

// agrees compares the fingerprint in m with this node's, and reports whether the service may handle m.
func (in *ingress) agrees(m *wire.Message) bool {
	own := in.node.state()
	// addFingerprint appends the field, so the body of an agreeing peer usually needs no decoding.
	if own.Fingerprint == "" || m.Src == "" || bytes.HasSuffix(m.Body, own.Suffix) {
		return true
	}
	if _, isPeer := in.node.Place(m.Src); !isPeer && wire.IsClient(m.Src) {
		// Clients send no fingerprint. Any other sender may be a node that is missing from this node's list.
		return true
	}
	if m.Type == disagreementType {
		in.receiveDetails(m)
		return false
	}

	// Maelstrom may reorder the fields.
	fingerprint, found, _ := in.reader.decoder.Member(m.Body, peers.FingerprintField)
	if !found || string(fingerprint) == own.Fingerprint {
		return true
	}

	// Until the details have shown that the peer is compatible, its messages are ignored, unless the service accepts
	// any peer. Even then, the node asks for the details, so that it can log the difference.
	d := in.disagreementWith(m.Src, fingerprint)
	safe := d.compatible || own.Terms.Compatible == nil
	isSettled := safe && d.logged
	if d.messages%inquiryInterval == 0 && !isSettled {
		in.sendDetails(m.Src, asInquiry)
	}
	d.messages++
	return safe
}

// disagreementWith returns the state of a peer, and resets it if the peer's fingerprint has changed.
func (in *ingress) disagreementWith(peer string, fingerprint wire.Raw) *disagreement {
	d := in.disagreements[peer]
	if d != nil && d.fingerprint == string(fingerprint) {
		return d
	}

	if in.disagreements == nil || len(in.disagreements) >= maxDisagreements {
		in.disagreements = make(map[string]*disagreement)
	}
	d = &disagreement{fingerprint: string(fingerprint)}
	in.disagreements[peer] = d
	return d
}

func (in *ingress) sendDetails(peer string, inquiry bool) {
	n := in.node
	body := disagreementBody{wire.Raw(n.state().Fingerprint), n.state().Terms.Strategy, n.IDs(), inquiry}
	n.write(wire.Header{Src: n.id, Dest: peer, Type: disagreementType}, body, n.tracer.Source())
}

// receiveDetails decides whether a disagreeing peer is compatible, and logs the difference once.
func (in *ingress) receiveDetails(m *wire.Message) {
	var theirs disagreementBody
	if err := wire.Unmarshal(m.Body, &theirs); err != nil {
		in.rejectLine(*m, err)
		return
	}
	if string(theirs.Fingerprint) == in.node.state().Fingerprint {
		return // The message was meant for an earlier incarnation of this node.
	}

	if theirs.Inquiry {
		// The reply is no inquiry, so the exchange ends with it.
		in.sendDetails(m.Src, asReply)
	}

	d := in.disagreementWith(m.Src, theirs.Fingerprint)
	if d.logged {
		return
	}
	d.logged = true
	d.compatible = in.isCompatible(&theirs)
	in.logDisagreement(m.Src, &theirs, d.compatible)
}

// isCompatible reports whether the messages of a peer with the given details are safe to handle.
func (in *ingress) isCompatible(theirs *disagreementBody) bool {
	terms := in.node.state().Terms
	if terms.Compatible == nil {
		return true
	}
	return theirs.Strategy == terms.Strategy && terms.Compatible(in.node.IDs(), theirs.Nodes)
}

func (in *ingress) logDisagreement(peer string, theirs *disagreementBody, compatible bool) {
	n := in.node
	subject := "strategy"
	here := n.state().Terms.Strategy
	there := theirs.Strategy
	if !slices.Equal(n.IDs(), theirs.Nodes) { // The default strategy may depend on the list.
		subject = "node list"
		here = strings.Join(n.IDs(), ",")
		there = strings.Join(theirs.Nodes, ",")
	}

	effect := "its messages are ignored"
	if compatible {
		effect = "data may not reach every node"
	}
	n.log.Error("a peer disagrees on the "+subject+", so "+effect+": start all nodes with the same "+subject,
		zap.String("peer", nodelog.Truncate(peer)), zap.String("here", here), zap.String("there", there))
}
