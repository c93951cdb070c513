// Package kvservice implements the services that Maelstrom offers to nodes:
// lin-kv, seq-kv, lww-kv and lin-tso, with the same semantics and the same
// anomalies (see Maelstrom's doc/services.md and src/maelstrom/service.clj).
//
//	s := service.New("seq-kv")
//	reply, err := s.Handle("n1", []byte(`{"type":"read","key":"x","msg_id":7}`), rng)
//
// A [Service] is a state machine with no clock, goroutine or network: it takes the body of a request and returns the
// body of the reply. Package network carries the messages. All randomness comes from the generator that the caller
// passes with the request.
//
// Keys and values are any JSON, compared by value: {"a":1,"b":2} equals {"b":2,"a":1}, but 1 does not equal 1.0. A
// missing field is null. A read returns the text that was written.
//
// Guarantees:
//
//   - lin-kv: every request uses the latest state.
//   - seq-kv: a request that changes nothing (a read, a write of the current value, a failed compare-and-set) may use
//     any of the last 32 states that is not older than the last state this client saw. A request that changes something
//     uses the latest state, and the client sees that state from then on. A client that is more than 31 states behind
//     may see the store go back in time, as under Maelstrom.
//   - lww-kv: there are two replicas. Before each request, one randomly chosen
//     replica is merged into another, which may be the same one. The request
//     then goes to a random replica. An acknowledged write may lose to an
//     earlier one. create_if_not_exists is ignored.
//   - lin-tso: the timestamps are 0, 1, 2 and so on.
//
// A request of an unknown type gets no reply, as under Maelstrom.
package kvservice
