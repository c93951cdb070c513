package describe

// LinkFact is an actor.Fact about a link, together with the number of items that the link has in flight afterwards. A
// trace has that number in the field count.
type LinkFact struct {
	About, Peer string
	First, Last int64
	InFlight    int
}

// AboutInFlight is the topic of a [LinkFact] that only states the number of items in flight.
const AboutInFlight = "in-flight"
