package kv

import (
	"maps"
	"slices"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/rtt"
	"eddy/internal/servicekit/stateful"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// A large snapshot travels as a head and blocks. A follower that receives the head withholds it from the Raft library
// until it has downloaded the blocks. It requests one chunk at a time, so the leader never copies more than a chunk,
// and queues nothing for a follower that has stopped asking.
//
// The follower saves the blocks of a state machine (see package raftlog) before it requests the next chunk. The data of
// a key-value store is a single block, which it collects in memory and puts back into the snapshot.
//
// The follower selects the size of the chunks, so that each takes a fraction of an election timeout on the link. The
// heartbeats between them then keep the leader in office. A request is retransmitted only if other messages from the
// leader keep arriving without the chunk, because on a slow link they would be waiting behind it.

const (
	chunkRequestType = "raft_fetch"
	chunkType        = "raft_chunk"
)

type (
	chunkRequest struct {
		node.Request[chunkRange, node.None]
	}
	chunkMessage struct {
		node.Request[chunk, node.None]
	}
)

// chunkPosition identifies a byte in the blocks of a leader's snapshot.
type chunkPosition struct {
	Term  uint64 `json:"term"`  // the leader's term
	Index uint64 `json:"index"` // the snapshot's index
	Block int    `json:"block"`
	Byte  int    `json:"byte"` // offset in the block
}

// chunkRange is the body of a request for a chunk.
type chunkRange struct {
	chunkPosition
	Bytes int `json:"bytes,omitzero"` // maximum size of the chunk
}

// chunk is a range of the concatenated blocks of a snapshot.
type chunk struct {
	From chunkPosition `json:"from"`
	Data []byte        `json:"data"`
	Ends []int         `json:"ends"` // ascending offsets in Data at which a block ends
}

const (
	// endBytes is the maximum encoded size of an element of chunk.Ends.
	endBytes = 10
	// downloadTimeouts is the number of election timeouts without progress after which a download is abandoned.
	downloadTimeouts = 300
	// dataChunkFactor sets the smallest chunk of a key-value store, as a multiple of the largest snapshot that is sent
	// whole. Varying round trips look like a slow link, and smaller chunks would not arrive before the next snapshot.
	dataChunkFactor = 2
	// maxRequestBackoff is the number of election timeouts up to which the timeout of a request doubles.
	maxRequestBackoff = 4
)

// chunkAt returns the chunk of about bytesMax bytes that starts at a position, or false if there is no such position.
func chunkAt(blocks stateful.Blocks, from chunkPosition, bytesMax int) (chunk, bool) {
	hasBlock := from.Block >= 0 && from.Block < len(blocks)
	if !hasBlock || from.Byte < 0 || from.Byte >= len(blocks[from.Block]) {
		return chunk{}, false
	}

	c := chunk{From: from}
	var pieces [][]byte
	skip := from.Byte
	size := 0
	end := min(from.Block+limits.RaftChunkBlocks.Get(), len(blocks))
	for _, block := range blocks[from.Block:end] {
		rest := block[skip:]
		space := max(bytesMax-size-endBytes*len(c.Ends), 0)
		if len(rest) > space {
			pieces = append(pieces, rest[:space])
			break
		}

		pieces = append(pieces, rest)
		skip = 0
		size += len(rest)
		c.Ends = append(c.Ends, size)
	}

	c.Data = slices.Concat(pieces...)
	return c, true
}

// upload is a snapshot that a leader keeps available for a follower, even after it has taken a newer one.
type upload struct {
	to          uint64
	term, index uint64
	blocks      stateful.Blocks `eddy:"-"`
	activeAt    int             // tick of the offer or of the last progress
}

// offer makes the blocks of the snapshot in m available to its receiver, in place of any earlier ones. It removes the
// data of a large key-value store from m, for the receiver to download. If a newer snapshot has replaced the blocks of
// a state machine, the receiver's requests are ignored until the leader retries with that one.
func (r *replica) offer(m *pb.Message) {
	nodeIndex := raftid.NodeIndex(m.GetTo())
	metadata := m.GetSnapshot().GetMetadata()
	data := m.GetSnapshot().GetData()
	blocks := r.storage.Log.Blocks().Current

	isLarge := len(data) > limits.BlindBytes.Get()
	needsDownload := isLarge && nodeIndex < len(r.leader.followers) && r.config.statefulMachine() == nil
	switch {
	case needsDownload:
		blocks = stateful.Blocks{data}
		m.Snapshot = &pb.Snapshot{Metadata: metadata}
		m.Index = new(uint64(len(data))) // see exchange.OmittedBytes
	case len(blocks) == 0 || metadata.GetIndex() != r.state.compaction.at:
		return
	}

	if r.uploads == nil {
		r.uploads = make(map[int]*upload)
	}
	r.uploads[nodeIndex] = &upload{
		to:       m.GetTo(),
		term:     m.GetTerm(),
		index:    metadata.GetIndex(),
		blocks:   blocks,
		activeAt: r.ticks,
	}
	r.state.compaction.uploading = true
}

// predatesReceiver reports whether m is a large snapshot from before its receiver became a member. The receiver would
// download it only to reject it.
func predatesReceiver(m *pb.Message) bool {
	conf := m.GetSnapshot().GetMetadata().GetConfState()
	members := slices.Concat(conf.GetVoters(), conf.GetLearners(), conf.GetVotersOutgoing())
	return len(m.GetSnapshot().GetData()) > limits.BlindBytes.Get() && !slices.Contains(members, m.GetTo())
}

// omitsData reports whether m is the snapshot of a key-value store whose data the leader has removed.
func omitsData(m *pb.Message) bool { return exchange.OmittedBytes(m) > 0 }

// announcesDownloads reports whether m is one of the replies that can show a leader that its sender needs a snapshot.
func announcesDownloads(m *pb.Message) bool {
	rejectsAppend := m.GetType() == pb.MsgAppResp && m.GetReject()
	return m.GetType() == pb.MsgHeartbeatResp || rejectsAppend
}

func (m chunkRequest) handle(r *replica, _ *actor.Context[message]) {
	nodeIndex, known := r.node.Place(m.From)
	u := r.uploads[nodeIndex]
	if !known || u == nil || r.leader == nil {
		return
	}
	if u.term != m.Body.Term || u.index != m.Body.Index {
		return
	}

	bytes := r.outbox.bytesMax
	if m.Body.Bytes > 0 {
		bytes = min(bytes, m.Body.Bytes)
	}
	next, found := chunkAt(u.blocks, m.Body.chunkPosition, bytes)
	if !found {
		return
	}

	u.activeAt = r.ticks
	r.leader.received(nodeIndex, r.ticks)
	r.leader.snapshotSent(u.to, r.ticks+r.config.Election, len(next.Data)) // leave time for the follower to retry
	r.node.Send(m.From, chunkType, next)
}

// download is a follower's progress in fetching the blocks of a snapshot.
type download struct {
	snapshot *pb.Message
	header   exchange.Body // the header with which the snapshot arrived
	blocks   int           // number of blocks in the snapshot
	next     chunkPosition
	partial  []byte // the received part of block next.Block
	activeAt int    // tick of the last progress
	saving   bool   // blocks are being written to the journal
	complete bool   // all blocks are staged, and the Raft library has been given the snapshot
	pace     chunkPace
}

// chunkPace decides how large the chunks of a download are, and when a request has been lost.
type chunkPace struct {
	bytes       int           // size of the next chunk
	minBytes    int           `eddy:"-"` // lower bound of that size
	sends       int           // number of times that the next chunk has been requested
	requestedAt time.Duration // time of the last request
	roundTrips  rtt.Estimator
	// backoff is the number of times that the timeout has doubled for earlier chunks. As in Karn's algorithm, that
	// lasts until the first sample. Otherwise every request on a distant link would be retransmitted, and none
	// measured.
	backoff int `eddy:"-"`
}

// arrived adapts the size to the time that a chunk has taken. election is the election timeout.
func (p *chunkPace) arrived(now, election time.Duration, bytesMax int) {
	took := now - p.requestedAt
	measured := p.sends == 1
	if p.roundTrips.Samples() == 0 {
		p.backoff += max(p.sends-1, 0)
	}
	p.sends = 0
	if !measured {
		return
	}

	p.roundTrips.Add(now, took)
	p.backoff = 0
	switch transfer := took - p.roundTrips.Fastest(); {
	case transfer <= election/4:
		p.bytes = min(2*p.bytes, bytesMax)
	case transfer > election/2:
		p.bytes = max(p.bytes/2, p.minBytes)
	}
}

// overdue reports whether the chunk should have arrived before a message from the leader that arrives now.
func (p *chunkPace) overdue(now, election time.Duration) bool {
	timeout := p.roundTrips.Retry(election, maxRequestBackoff*election, 0, p.backoff+p.sends-1)
	return p.sends > 0 && now-p.requestedAt >= timeout
}

// add adds a chunk and returns the blocks that it completes. It returns false unless the chunk is the expected one.
func (d *download) add(c chunk) (blocks stateful.Blocks, ok bool) {
	if c.From != d.next || len(c.Ends) > d.blocks-d.next.Block {
		return nil, false
	}

	partial := d.partial
	start := 0
	for _, end := range c.Ends {
		if end <= start || end > len(c.Data) {
			return nil, false
		}
		block := slices.Concat(partial, c.Data[start:end])
		if !d.isBlock(block) {
			return nil, false
		}

		blocks = append(blocks, block)
		partial = nil
		start = end
	}

	d.partial = append(partial, c.Data[start:]...)
	d.next.Block += len(blocks)
	d.next.Byte = len(d.partial)
	return blocks, true
}

// isBlock reports whether data may be a block of the snapshot.
func (d *download) isBlock(data []byte) bool {
	if omitsData(d.snapshot) {
		return uint64(len(data)) == exchange.OmittedBytes(d.snapshot)
	}
	return raftlog.IsBlock(data)
}

// needsDownload reports whether m is a snapshot that the Raft library might install, and whose blocks are missing.
func (r *replica) needsDownload(m *pb.Message) bool {
	isMachineSnapshot := m.GetType() == pb.MsgSnap && r.config.statefulMachine() != nil
	isHead := omitsData(m) || isMachineSnapshot
	isDownloaded := r.download != nil && r.download.snapshot == m
	if !isHead || isDownloaded {
		return false
	}

	status := r.raft.BasicStatus()
	return m.GetTerm() >= status.GetTerm() && m.GetSnapshot().GetMetadata().GetIndex() > status.GetCommit()
}

// startDownload starts to download the blocks of the snapshot in m, in place of any older download.
func (r *replica) startDownload(c *actor.Context[message], m *pb.Message, header exchange.Body) {
	from := chunkPosition{Term: m.GetTerm(), Index: m.GetSnapshot().GetMetadata().GetIndex()}
	if d := r.download; d != nil {
		newerInTerm := from.Term == d.next.Term && from.Index > d.next.Index
		newer := from.Term > d.next.Term || newerInTerm
		if d.complete || !newer {
			return // the leader retransmits its snapshot for as long as it is needed
		}

		// A leader that needs this follower for a majority may lose its office and regain it. Its blocks stay the same.
		sameSource := header.Source != 0 && header.Source == d.header.Source
		if sameSource && from.Index == d.next.Index && m.GetTo() == d.snapshot.GetTo() {
			d.snapshot = m
			d.header = header
			d.next.Term = from.Term
			d.pace.sends = 0
			if !d.saving {
				r.advanceDownload(c)
			}
			return
		}
	}
	r.dropDownload()

	blocks, _ := raftlog.SplitHead(m.GetSnapshot().GetData())
	minBytes := limits.RaftChunkBytes.Get()
	if omitsData(m) {
		blocks = 1
		minBytes = dataChunkFactor * limits.BlindBytes.Get()
	}

	r.download = &download{
		snapshot: m,
		header:   header,
		blocks:   blocks,
		next:     from,
		pace:     chunkPace{bytes: minBytes, minBytes: minBytes},
	}
	r.advanceDownload(c)
}

// advanceDownload requests the next chunk or, after the last one, passes the snapshot to the Raft library.
func (r *replica) advanceDownload(c *actor.Context[message]) {
	d := r.download
	d.activeAt = r.ticks
	d.saving = false

	lostBlocks := !omitsData(d.snapshot) && len(r.storage.Log.Blocks().Staged) != d.next.Block
	switch {
	case d.snapshot.GetTo() != r.id || lostBlocks:
		r.dropDownload() // the replica has started over
	case d.next.Block < d.blocks:
		r.requestChunk(c)
	default:
		d.complete = true
		r.step(c, d.snapshot, d.header)
	}
}

func (r *replica) requestChunk(c *actor.Context[message]) {
	d := r.download
	d.pace.sends++
	d.pace.requestedAt = c.Elapsed()
	r.node.Send(r.nameOf(d.snapshot.GetFrom()), chunkRequestType, chunkRange{d.next, d.pace.bytes})
}

// retryDownload retransmits the request for a chunk if m has overtaken the chunk.
func (r *replica) retryDownload(c *actor.Context[message], m *pb.Message) {
	d := r.download
	if d == nil || m.GetFrom() != d.snapshot.GetFrom() {
		return
	}
	if d.pace.overdue(c.Elapsed(), r.config.electionTimeout()) {
		r.requestChunk(c)
	}
}

func (r *replica) dropDownload() {
	r.download = nil
	r.storage.Log.Blocks().Staged = nil
}

func (m chunkMessage) handle(r *replica, c *actor.Context[message]) {
	d := r.download
	if d == nil || d.saving || d.complete || m.From != r.nameOf(d.snapshot.GetFrom()) {
		return
	}
	if r.storage.Writer.Err() != nil {
		return // the blocks would pile up in memory
	}

	blocks, ok := d.add(m.Body)
	if !ok {
		return
	}

	d.saving = true
	d.pace.arrived(c.Elapsed(), r.config.electionTimeout(), r.outbox.bytesMax)
	if omitsData(d.snapshot) && len(blocks) > 0 {
		d.snapshot.Snapshot.Data = blocks[0]
		blocks = nil
	}

	held := r.storage.Log.Blocks()
	for i, block := range blocks {
		r.storage.Writer.Background(c, block, func(_ journal.Position, err error) {
			if err != nil || r.download != d {
				return
			}
			held.Staged = append(held.Staged, block)
			if i == len(blocks)-1 {
				r.advanceDownload(c)
			}
		})
	}

	if len(blocks) == 0 {
		r.advanceDownload(c)
	}
}

// isOver reports whether the receiver of an upload has the snapshot, and needs none of the entries that the next one
// would discard. Until then, the upload postpones that snapshot, or one lost append would cost another download.
func (r *replica) isOver(u *upload) bool {
	match := r.progressOf(u.to).Match
	nearlyCaughtUp := match+uint64(r.config.SnapshotBehind) >= r.state.applied
	replaced := r.state.compaction.at > u.index
	return match >= u.index && (nearlyCaughtUp || replaced)
}

// tickTransfers releases uploads and downloads that are over.
func (r *replica) tickTransfers() {
	timeout := downloadTimeouts * r.config.Election
	maps.DeleteFunc(r.uploads, func(_ int, u *upload) bool {
		return r.leader == nil || r.ticks-u.activeAt > timeout || r.isOver(u)
	})
	r.state.compaction.uploading = len(r.uploads) > 0

	switch d := r.download; {
	case d == nil || d.saving:
	case d.complete:
		if !r.storage.IsBusy() && !r.raft.HasReady() { // the library has installed or ignored the snapshot
			r.dropDownload()
		}
	case r.ticks-d.activeAt > timeout || d.snapshot.GetTo() != r.id || r.state.applied >= d.next.Index:
		r.dropDownload()
	}
}
