package builtin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/actor/node/journal"
	"eddy/cli/service"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/base/prose"
	"eddy/internal/services/kv"
	"eddy/internal/services/lock"
	"eddy/internal/services/txn"
	"eddy/internal/services/txn/serial"
	"eddy/internal/services/uniqueids"
	"eddy/kafka"
)

// This file lists the deliberate bugs of all services. They are used to evaluate search strategies, so no strategy may
// depend on them. All of a service's bugs are hunted with the flags of its soak test. A bug adds further flags only if
// it has no effect without them.

// bug describes a bug, together with service flags under which it has an effect.
func bug[B ~string](name B, breaks, flags string) service.Bug {
	return service.Bug{Name: string(name), Breaks: breaks, Flags: strings.Fields(flags)}
}

// under overrides the run flags for a bug that has no effect with the service's usual flags.
func under(b service.Bug, run string) service.Bug {
	b.Run = strings.Fields(run)
	return b
}

// slow selects a disk that is so slow that kills often interrupt a sync.
const slow = "--data d --disk-latency 50ms"

var gossipHunt = strings.Fields("--node-count 5 --rate 20 --time-limit 15 --latency 50 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill --nemesis-interval 3 --recovery 20s")

var gossipBugs = []service.Bug{
	bug(gossip.SkipRetries, "a lost message is not retransmitted", "--data d --strategy flood"),
	bug(gossip.GivesUp, "a message that is lost twice is not sent a third time", "--data d"+cumulatively),
	bug(gossip.TrustsTheNetwork, "a value counts as acknowledged once it is sent", "--data d"+cumulatively),
	bug(gossip.AcksOverGaps, "an acknowledgement covers values that are missing", "--data d"+cumulatively),
	bug(gossip.SkipsTheFirst, "a retransmission omits its first value", "--data d"+cumulatively),
	bug(journal.AckBeforeSync, "a value is acknowledged before it is on disk", slow),
	bug(journal.SkipLast, "a restart loses the last record", slow),
}

// cumulatively selects a topology in which all links use cumulative acknowledgements.
const cumulatively = " --topology line"

var counterHunt = strings.Fields("--node-count 5 --concurrency 2n --rate 20 --time-limit 15 " +
	"--latency 10 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill --nemesis-interval 3 --recovery 20s")

var counterBugs = []service.Bug{
	bug(counter.JoinAdds, "a node adds a received shard to its own copy instead of merging them", "--data d"),
	bug(counter.TellsOnce, "a lost message to a neighbour is not retransmitted", "--data d"),
	bug(counter.HearsAll, "a node assumes that its neighbours received everything that it sent", "--data d"),
	bug(counter.AckBeforeStore, "an add is acknowledged before it is stored", "--strategy seq-kv"),
	bug(counter.RetryAddsAgain, "a write is applied twice if its reply is lost", "--strategy seq-kv"),
	bug(journal.AckBeforeSync, "an add is acknowledged before it is on disk", slow),
	bug(journal.SkipLast, "a restart loses the last record", slow),
}

var kafkaHunt = strings.Fields("--node-count 3 --concurrency 2n --rate 50 --time-limit 15 " +
	"--latency 10 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill --nemesis-interval 3 --strict")

var kafkaBugs = []service.Bug{
	under(bug(kafka.CommitGoesBack, "a committed offset decreases", "--data d"),
		"--key-count 1 --max-writes-per-key 1000 --concurrency 10n --latency 100"),
	bug(kafka.ClosedTooEarly, "polls return entries above offsets that are not complete yet", "--data d"),
	bug(kafka.EagerStart, "a restarted node assigns offsets that its earlier incarnation used", "--strategy owner"),
	bug(kafka.AckOneForAll, "with --acks all, a send is acknowledged when one node has it", "--acks all"),
	bug(kafka.ForwardedTwice, "a forwarded message is appended again after a timeout", "--data d --strategy owner"),
	bug(kafka.BlindAppend, "an append overwrites what others have appended", "--strategy cas"),
	bug(kafka.PromiseInTransfer, "a node that is still catching up is told that its log is complete", ""),
	bug(journal.AckBeforeSync, "a send is acknowledged before it is on disk", slow),
	bug(journal.SkipLast, "a restart loses the last record", slow),
}

var txnHunt = strings.Fields("--node-count 5 --concurrency 2n --rate 50 --time-limit 10 " +
	"--latency 20 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill --nemesis-interval 3 " +
	"--consistency-models read-committed,read-atomic --recovery 15s --strict")

var txnBugs = []service.Bug{
	bug(txn.SkipRetries, "a lost message is not retransmitted", "--data d"),
	bug(txn.LastComeStays, "a delayed write replaces a later one", "--data d"),
	bug(txn.TiesStay,
		"when two writes have the same timestamp, each node keeps the one that arrives first", "--data d"),
	bug(txn.ForgetsTheRest, "only the first write of another node's transaction is applied", "--data d"),
	bug(txn.ClockStays, "a node's clock ignores the timestamps of received messages", "--data d"),
	bug(journal.AckBeforeSync, "a transaction is acknowledged before it is on disk", slow),
	bug(journal.SkipLast, "a restart loses the last record", slow),
}

var uniqueIDHunt = strings.Fields("--node-count 5 --rate 50 --time-limit 10 --latency 10 --latency-dist exponential " +
	"--nemesis partition,loss,pause,kill,skew --nemesis-interval 2")

var uniqueIDBugs = []service.Bug{
	bug(uniqueids.ForgetsStarts, "IDs repeat after a kill", ""),
	bug(uniqueids.NoPlace, "two nodes may generate the same ID", "--strategy snowflake"),
}

// small makes nodes write and install snapshots often.
const small = "--data d --disk-latency 2ms --snapshot-every 5 --snapshot-behind 1"

var kvHunt = strings.Fields("--node-count 5 --concurrency 4n --rate 50 --time-limit 10 " +
	"--latency 5 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill,skew --nemesis-interval 2")

var kvBugs = []service.Bug{
	bug(kv.StaleLocalRead, "a node serves reads from its own state, which may be stale", small),
	// With a disk, terms are random, so two leaders would not share one.
	under(bug(kv.VoteTwice, "a vote counts twice", "--snapshot-every 5 --snapshot-behind 1"),
		"--nemesis partition --nemesis-interval 1"),
	under(
		bug(kv.NoTruncation, "a follower keeps entries that conflict with the leader's", "--data d --disk-latency 2ms"),
		"--rate 200 --nemesis partition,kill --nemesis-interval 0.7"),
	bug(kv.OlderTermByCounting,
		"a leader commits entries of older terms by counting replicas (figure 8 of the Raft paper)", small),
	bug(kv.CASTwice, "a command that is in the log twice is applied twice", small),
	bug(kv.SnapshotWithoutLast, "a snapshot omits the last entry", small),
	bug(kv.SnapshotWithoutSessions, "a snapshot omits the list of applied requests", small),
	under(bug(kv.LeaseTooLong, "a leader reads under an expired lease", "--data d --read lease --silence 5"),
		"--rate 100 --nemesis partition --nemesis-interval 1"),
	bug(kv.ReadsBeforeApplied, "a read does not wait for the entries that it must see", small),
	// The old leader must serve a read after a new one has committed a write, and before it steps down.
	under(bug(kv.UnconfirmedIndex, "a leader serves reads without confirming its leadership", small),
		"--rate 100 --nemesis partition --nemesis-interval 1"),
	bug(kv.AnswersEarly, "a write is acknowledged when it is proposed", small),
	bug(kv.AnswersForEarlierIncarnations, "an entry from before a restart is mistaken for a later request", small),
	bug(journal.AckBeforeSync, "votes and entries are acknowledged before they are on disk", small+" "+slow),
	under(bug(journal.SkipLast, "a restart loses the last record", "--data d --disk-latency 2ms"),
		"--node-count 3 --nemesis kill --kill-targets all --nemesis-interval 1"),
	under(bug(journal.IgnoreSyncError, "a failed sync is treated as successful", small+" "+slow),
		"--nemesis partition,disk,kill"),
}

var lockHunt = strings.Fields("--node-count 5 --concurrency 2n --rate 50 --time-limit 10 " +
	"--latency 10 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill --nemesis-interval 2")

var lockBugs = []service.Bug{
	under(bug(lock.ImpatientLease, "a lease expires after half its time", "--data d"),
		"--node-count 3 --rate 5 --time-limit 20 --nemesis partition --nemesis-interval 5"),
	bug(lock.StaleSighting, "a lock is taken over even though its holder has renewed it", "--data d"),
	bug(lock.AnyToken, "any client may release a lock", "--data d"),
	bug(lock.TokensRepeat, "a token is used twice", "--data d"),
}

var listAppendHunt = strings.Fields("--node-count 3 --concurrency 4n --rate 40 --time-limit 10 " +
	"--latency 10 --latency-dist exponential " +
	"--nemesis partition,loss,duplicate,reorder,pause,kill --nemesis-interval 2")

var listAppendBugs = []service.Bug{
	bug(serial.StaleRead, "a read-only transaction returns stale state", "--strategy chunks"),
	bug(serial.Interleaved, "the appends of a transaction are interleaved with others", "--data d"),
	bug(serial.BlindRoot, "a commit overwrites what others have committed (a lost update)", "--strategy chunks"),
	bug(kv.CASTwice, "a transaction that is in the log twice is executed twice", "--data d"),
}

// bugFlag declares the hidden flag --bug, which stores the name of the bug in each of the given fields.
func bugFlag(flags *pflag.FlagSet, bugs []service.Bug, fields ...*string) {
	flags.Var(&bugName{bugs, fields}, "bug", "")
	_ = flags.MarkHidden("bug")
}

type bugName struct {
	bugs   []service.Bug
	fields []*string
}

func (b *bugName) String() string {
	if len(b.fields) == 0 {
		return ""
	}
	return *b.fields[0]
}

func (*bugName) Type() string { return "name" }

func (b *bugName) Set(name string) error {
	var known []string
	for _, bug := range b.bugs {
		known = append(known, bug.Name)
	}
	if !slices.Contains(known, name) {
		return fmt.Errorf("unknown bug %q%s", name, prose.Suggest(name, known))
	}

	for _, field := range b.fields {
		*field = name
	}
	return nil
}
